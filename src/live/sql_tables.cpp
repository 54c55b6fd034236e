#include "live/sql_tables.h"

#include "data/any_case.h"

namespace varpulis::live {
namespace {

/// The only event type that a program with SQL reads; otherwise empty.
std::string only_table(const plan::Plan& plan) {
  if (plan.sql.tables.empty()) return {};
  std::set<std::string> types;
  for (const plan::Stage& stage : plan.stages) types.insert(stage.input_types.begin(), stage.input_types.end());
  return types.size() == 1 ? *types.begin() : std::string();
}

}  // namespace

bool reads_column(const plan::Plan& plan, std::string_view type, std::string_view field) {
  if (plan.sql.tables.empty()) return false;
  const data::Projection::Type* const read = plan.projection.find(type);
  const auto matches = [field](const std::string& name) { return data::name_matches(name, field); };
  return read != nullptr && std::ranges::any_of(read->fields, matches);
}

void use_sql_tables(codec::ReaderOptions& options, const plan::Plan& plan) {
  const std::string only = only_table(plan);
  const bool has_other_program = !options.decode.names_read.empty();
  options.only_table = has_other_program && options.only_table != only ? std::string() : only;
  options.decode.event_type = std::string(plan.projection.resolve_type(options.decode.event_type));
  for (const sema::SqlTable& table : plan.sql.tables) {
    if (table.time_column.empty()) continue;
    auto words = std::ranges::find(options.times, table.type, &codec::TimeWords::event);
    if (words == options.times.end()) words = options.times.insert(words, {.event = table.type});
    words->field = table.time_column;
    words->is_sql_column = true;
    words->any_case_event = table.any_case;
  }
  options.needs_time_order |= plan.sql.needs_time_order;
}

Result<void> check_unbounded_input(const plan::Plan& plan) {
  if (plan.sql.finite_stream.empty()) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("the final ORDER BY of {} requires finite input, but live input does not end. Hint: remove "
                           "ORDER BY, or run the query on files",
                           plan.sql.finite_stream));
}

}  // namespace varpulis::live
