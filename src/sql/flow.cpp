#include "sql/flow.h"

#include <span>

#include "base/edit_distance.h"
#include "sql/codes.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {

std::optional<Term> RowResolver::resolve(const Expression& expression, Type wanted) {
  const SourceSpan at = expression.at;
  if (is_aggregate(expression)) {
    diagnostics_.error(code::invalid, at, fmt::format("the aggregate {} is not allowed here", expression.text)).help =
        "use aggregates in SELECT, HAVING, MEASURES or DEFINE, and do not nest them";
    return Term{nodes::null(at)};
  }
  if (expression.kind != Expression::Kind::column) return std::nullopt;
  const std::span path = std::span(expression.path).subspan(qualifiers(expression));
  const Column* const known = find(path.front());
  if (known == nullptr && !flow_.relation.is_open) {
    report_unknown(path.front(), path.size() > 1);
    return Term{nodes::null(at)};
  }
  const Column column = known != nullptr ? *known : input_column(path.front());
  if (column.is_event_time && path.size() == 1 && wanted == Type::timestamp)
    return Term{nodes::call("event_time", {}, at), Type::timestamp};
  Term term{nodes::name(column.name, at, known == nullptr && !path.front().is_quoted), column.type};
  for (const Identifier& member : path.subspan(1))
    term = {nodes::member(std::move(term.value), {member.text, member.at, !member.is_quoted}, at)};
  return term;
}

Column RowResolver::lineage(const Expression& expression) {
  const bool is_cast = expression.kind == Expression::Kind::call && expression.text == "CAST";
  if (is_cast && expression.operands[1].text.starts_with("TIMESTAMP")) return lineage(expression.operands[0]);
  const Identifier* const name = column_name(expression);
  if (name == nullptr) return {};
  if (const Column* known = find(*name)) return *known;
  return flow_.relation.is_open ? input_column(*name) : Column{};
}

const Identifier* RowResolver::column_name(const Expression& expression) const {
  const bool is_plain =
      expression.kind == Expression::Kind::column && expression.path.size() == qualifiers(expression) + 1;
  return is_plain ? &expression.path.back() : nullptr;
}

bool RowResolver::is_same(const Expression& a, const Expression& b) const {
  const auto path = [this](const Expression& each) { return std::span(each.path).subspan(qualifiers(each)); };
  return a.kind == b.kind && a.text == b.text && a.amount == b.amount && a.is_distinct == b.is_distinct &&
         std::ranges::equal(path(a), path(b), is_same_name) &&
         std::ranges::equal(a.operands, b.operands,
                            [this](const auto& x, const auto& y) { return this->is_same(x, y); });
}

std::size_t RowResolver::qualifiers(const Expression& column) const {
  return column.path.size() > 1 && is_same_name(column.path.front(), flow_.alias) ? 1 : 0;
}

/// Among columns that differ only in case, the exact spelling wins.
const Column* RowResolver::find(const Identifier& name) {
  const Column* found = nullptr;
  bool is_ambiguous = false;
  for (const Column& column : flow_.relation.columns) {
    if (!name.refers_to(column.name)) continue;
    is_ambiguous = column.has_duplicate || (found != nullptr && column.name != name.text);
    found = &column;
    if (column.name == name.text) break;
  }
  if (is_ambiguous) {
    diagnostics_.error(code::invalid, name.at, fmt::format("column `{}` is ambiguous", name.text)).help =
        "give the columns of the subquery different names with AS";
  }
  return found;
}

Column RowResolver::input_column(const Identifier& name) const {
  const bool is_time = flow_.time_column && is_same_name(name, *flow_.time_column);
  return {
      .name = name.text, .type = is_time ? Type::time_column : Type::unknown, .is_event_time = is_time, .origin = name};
}

void RowResolver::report_unknown(const Identifier& name, bool may_be_table) {
  constexpr std::size_t reports_max = 100, listed_max = 20, compared_bytes_max = 64;
  if (diagnostics_.all().size() > reports_max && diagnostics_.all().back().code == code::unknown_name) return;
  std::vector<std::string> names, upper_names;
  for (const Column& column : flow_.relation.columns) {
    names.push_back(column.name.substr(0, compared_bytes_max));
    upper_names.push_back(ascii_upper(names.back()));
  }
  Diagnostic& error = diagnostics_.error(
      code::unknown_name, name.at, fmt::format("unknown {}column `{}`", may_be_table ? "table or " : "", name.text));
  const std::string upper = ascii_upper(name.text.substr(0, compared_bytes_max));
  auto meant = std::ranges::find(upper_names, upper);
  if (meant == upper_names.end()) meant = std::ranges::find(upper_names, nearest_name(upper, upper_names).value_or(""));
  if (may_be_table && !flow_.alias.text.empty()) {
    error.help = fmt::format("the table is named `{}` here", flow_.alias.text);
  } else if (meant != upper_names.end()) {
    error.help = fmt::format("did you mean `{}`?", names[static_cast<std::size_t>(meant - upper_names.begin())]);
  } else {
    error.help = fmt::format("available columns: {}{}",
                             fmt::join(std::span(names).first(std::min(names.size(), listed_max)), ", "),
                             names.size() > listed_max ? ", ..." : "");
  }
}

vpl::Expression shifted_time(vpl::Expression time, std::int64_t ns) {
  if (ns == 0) return time;
  const SourceSpan at = time.at;
  return nodes::binary(ns > 0 ? vpl::BinaryOperator::add : vpl::BinaryOperator::subtract, std::move(time),
                       nodes::duration(static_cast<std::uint64_t>(std::abs(ns)), at), at);
}

}  // namespace varpulis::sql
