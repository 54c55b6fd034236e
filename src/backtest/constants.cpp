#include "backtest/constants.h"

#include <algorithm>
#include <charconv>

#include "data/text.h"
#include "sql/token_cursor.h"
#include "sql/translate.h"

namespace varpulis::backtest {
namespace {

data::Value value_of_sql(const sql::Expression& literal) {
  using Kind = sql::Expression::Kind;
  const std::string& text = literal.text;
  if (literal.kind == Kind::string) return data::Value::text(text);
  if (literal.kind == Kind::boolean) return data::Value::boolean(text == "TRUE");
  if (literal.kind == Kind::interval) {
    const bool is_duration = text != "MONTH" && literal.amount >= 0;
    return is_duration ? data::Value::duration(static_cast<std::uint64_t>(literal.amount)) : data::Value();
  }
  const auto reads = [&](auto& value) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    return error == std::errc() && end == text.data() + text.size();
  };
  if (std::int64_t integer = 0; reads(integer)) return data::Value::integer(integer);
  double real = 0;
  return reads(real) ? data::Value::real(real) : data::Value();
}

std::string sql_literal_of(const data::Value& value) {
  if (value.kind() == data::Kind::text) return sql::string_literal(value.as_text());
  return value.kind() == data::Kind::duration ? sql::interval_literal(value.as_duration()) : data::display(value);
}

/// A reference outside all queries, as in CREATE TABLE, may matter to any of them.
bool is_needed_reference(SourceSpan reference, const vpl::Program& program, const plan::Plan& plan,
                         const std::vector<bool>& is_needed) {
  bool is_in_query = false;
  for (const vpl::Statement& statement : program.statements) {
    const auto* const stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (stream == nullptr || statement.at.file != reference.file || cover(statement.at, reference) != statement.at)
      continue;
    const auto stage = std::ranges::find(plan.stages, stream->name.text, &plan::Stage::name);
    if (stage == plan.stages.end() || is_needed[stage->rank] || stage->settings.event_time) return true;
    is_in_query = true;
  }
  return !is_in_query;
}

}  // namespace

Constants constants_of(const Program& program) {
  const engine::Compilation compiled = engine::compile(program.name, program.text, program.catalog, program.options);
  Constants constants{.all = {}, .is_sql = sql::is_sql(compiled.sources.text(0))};
  if (!compiled.plan) return constants;
  for (const catalog::Globals::Entry& entry : compiled.plan->globals.entries)
    constants.all.push_back({.name = entry.name, .value = entry.value});
  for (std::uint32_t file = 0; file < compiled.sources.size(); ++file) {
    if (!sql::is_sql(compiled.sources.text(file))) continue;
    Diagnostics none;
    const sql::TokenCursor tokens(compiled.sources.text(file), file, none);
    for (const sql::Constant& each : tokens.constants()) {
      constants.all.push_back({.name = each.name.text,
                               .value = value_of_sql(each.value),
                               .sql = SqlPlaces{.value = each.value.at, .references = each.references}});
    }
  }
  return constants;
}

std::vector<engine::Edit> sql_edits(const Grid& grid, std::size_t combination) {
  std::vector<engine::Edit> edits;
  for (std::size_t p = 0; p < grid.parameters().size(); ++p) {
    // The space separates the value from DEFAULT, which may touch a quote or a sign.
    if (const std::optional<SqlPlaces>& places = grid.parameters()[p].sql)
      edits.push_back({.at = places->value, .text = " " + sql_literal_of(grid.value(combination, p))});
  }
  return edits;
}

Mask used_sql_constants(const Grid& grid, const vpl::Program& program, const plan::Plan& plan,
                        const std::vector<bool>& is_needed) {
  const auto matters = [&](SourceSpan reference) { return is_needed_reference(reference, program, plan, is_needed); };
  Mask used = 0;
  for (std::size_t p = 0; p < grid.parameters().size(); ++p) {
    const std::optional<SqlPlaces>& places = grid.parameters()[p].sql;
    if (places && std::ranges::any_of(places->references, matters)) used |= Mask{1} << p;
  }
  return used;
}

}  // namespace varpulis::backtest
