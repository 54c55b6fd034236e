#include "sql/select_list.h"

#include <charconv>
#include <map>

#include "sql/codes.h"
#include "sql/limits.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

bool is_star_item(const NamedExpression& item) { return item.value.kind == Expression::Kind::star; }

/// The items, all named, with the columns of a closed relation in place of `*`.
std::vector<NamedExpression> expanded_items(const Query& query, const Relation& input, Diagnostics& diagnostics) {
  std::vector<NamedExpression> items;
  for (const NamedExpression& item : query.items) {
    const Expression& value = item.value;
    if (is_star_item(item) && !input.is_open) {
      for (const Column& column : input.columns) {
        const Identifier name{.text = column.name, .at = value.at, .is_quoted = true};
        items.push_back({name, {.kind = Expression::Kind::column, .at = value.at, .path = {name}}});
      }
    } else if (items.emplace_back(item).name.text.empty()) {
      items.back().name.text =
          value.kind == Expression::Kind::column ? value.path.back().text : fmt::format("_col{}", items.size() - 1);
    }
    if (items.size() <= list_items_max) continue;
    diagnostics.error(code::too_large, value.at, fmt::format("SELECT has more than {} columns", list_items_max)).help =
        "select fewer columns";
    return {};
  }
  return items;
}

void check_star_qualifier(const Expression& star, const Identifier& table, Diagnostics& diagnostics) {
  if (star.path.empty() || (star.path.size() == 1 && is_same_name(star.path.front(), table))) return;
  diagnostics.error(code::unknown_name, star.at, fmt::format("unknown table `{}`", star.path.back().text)).help =
      table.text.empty() ? "write `*`" : fmt::format("the table is named `{}` here", table.text);
}

/// The fields of an event need different names, so the second `a` becomes `a_1`.
void rename_duplicates(std::vector<Column>& columns) {
  std::map<std::string, std::size_t> first_use, suffixes;
  for (std::size_t i = 0; i < columns.size(); ++i) first_use.emplace(columns[i].name, i);
  for (std::size_t i = 0; i < columns.size(); ++i) {
    Column& first = columns[first_use[columns[i].name]];
    if (&first == &columns[i]) continue;
    first.has_duplicate = true;
    while (!first_use.emplace(columns[i].name, i).second)
      columns[i].name = fmt::format("{}_{}", first.name, ++suffixes[first.name]);
  }
}

/// Replaces positions and output names in sort keys with their expressions.
class SortKeyExpansion {
 public:
  SortKeyExpansion(std::vector<NamedExpression> items, const RowResolver& resolver, Diagnostics& diagnostics)
      : items_(std::move(items)), resolver_(resolver), diagnostics_(diagnostics) {}

  Expression expand(Expression key) {
    if (const Expression& item = *by_position(key, items_, diagnostics_); &item != &key) replace(key, item);
    else replace_names(key);
    return key;
  }

 private:
  void replace_names(Expression& part) {
    if (is_aggregate(part)) return;
    for (Expression& operand : part.operands) replace_names(operand);
    if (part.kind != Expression::Kind::column || part.path.size() > 1) return;
    const Expression* meant = nullptr;
    for (const NamedExpression& item : items_) {
      if (!part.path[0].refers_to(item.name.text)) continue;
      if (meant != nullptr && !resolver_.is_same(*meant, item.value)) {
        diagnostics_.error(code::invalid, part.at, fmt::format("column `{}` is ambiguous", item.name.text)).help =
            "give the selected columns different names with AS";
        return;
      }
      meant = &item.value;
    }
    if (meant != nullptr) replace(part, *meant);
  }

  void replace(Expression& part, const Expression& item) {
    if (copied_bytes_ > text_bytes_max) return;
    copied_bytes_ += item.at.size();
    if (copied_bytes_ <= text_bytes_max) part = item;
    else diagnostics_.error(code::too_large, part.at, "ORDER BY is too large").help = "compute the keys in a subquery";
  }

  std::vector<NamedExpression> items_;
  const RowResolver& resolver_;
  Diagnostics& diagnostics_;
  std::size_t copied_bytes_ = 0;
};

}  // namespace

TranslatedSelect translate_select(const Query& query, const Flow& input, RowResolver& resolver,
                                  Diagnostics& diagnostics) {
  for (const NamedExpression& item : query.items) {
    if (is_star_item(item)) check_star_qualifier(item.value, input.alias, diagnostics);
  }
  const bool has_star = std::ranges::any_of(query.items, is_star_item);
  if (has_star && query.items.size() == 1) return {.call = std::nullopt, .output = input.relation};
  Relation output{.columns = {}, .is_open = has_star && input.relation.is_open};
  if (output.is_open) output.columns = input.relation.columns;
  const std::size_t inherited = output.columns.size();
  std::vector<vpl::Argument> fields;
  for (const NamedExpression& item : expanded_items(query, input.relation, diagnostics)) {
    if (is_star_item(item)) continue;
    Term term = translate_term(item.value, resolver, diagnostics);
    Column& column = output.columns.emplace_back(resolver.lineage(item.value));
    column.name = item.name.text;
    column.type = term.type;
    fields.push_back(nodes::argument(column.name, with_explicit_null(std::move(term))));
  }
  rename_duplicates(output.columns);
  for (std::size_t i = 0; i < fields.size(); ++i) fields[i].name->text = output.columns[inherited + i].name;
  return {nodes::operator_call(output.is_open ? "sql.extend" : "select", std::move(fields), query.at),
          std::move(output)};
}

vpl::Call translate_sort(const Query& query, const Flow& input, RowResolver& resolver, Diagnostics& diagnostics) {
  SortKeyExpansion expansion(expanded_items(query, input.relation, diagnostics), resolver, diagnostics);
  std::vector<vpl::Argument> arguments;
  for (const SortKey& key : query.order_by) {
    const Expression value = expansion.expand(key.value);
    Term term = translate_term(value, resolver, diagnostics);
    if (term.type == Type::time_column) term = translate_term(value, resolver, diagnostics, Type::timestamp);
    arguments.push_back(
        nodes::argument(key.has_nulls_first ? "nulls_first" : "nulls_last", with_explicit_null(std::move(term))));
    if (key.is_descending) arguments.back().order = vpl::SortOrder::descending;
  }
  if (query.limit) arguments.push_back(nodes::argument("limit", nodes::integer(*query.limit, query.order_at)));
  return nodes::operator_call("sql.sort", std::move(arguments), query.order_at);
}

const Expression* by_position(const Expression& key, std::span<const NamedExpression> items, Diagnostics& diagnostics) {
  if (key.kind != Expression::Kind::number || key.text.find_first_of(".eE") != std::string::npos) return &key;
  std::size_t position = 0;
  std::from_chars(key.text.data(), key.text.data() + key.text.size(), position);
  if (std::ranges::any_of(items.first(std::min(position, items.size())), is_star_item)) {
    diagnostics.error(code::unsupported, key.at, "a column position is not supported with this `*`").help =
        "write the name of the column";
  } else if (position < 1 || position > items.size()) {
    diagnostics.error(code::invalid, key.at, fmt::format("SELECT has no column at position {}", key.text)).help =
        fmt::format("use a position from 1 to {}, or a name", items.size());
  } else {
    return &items[position - 1].value;
  }
  return &key;
}

}  // namespace varpulis::sql
