#include "live/sql_tables.h"

#include "data/any_case.h"
#include "data/text.h"

namespace varpulis::live {
namespace {

/// The only event type that a program with SQL reads; otherwise empty.
std::string only_table(const plan::Plan& plan) {
  if (plan.sql.tables.empty()) return {};
  std::set<std::string> types;
  for (const plan::Stage& stage : plan.stages) types.insert(stage.input_types.begin(), stage.input_types.end());
  return types.size() == 1 ? *types.begin() : std::string();
}

/// By a query or by `@time`; empty: the format's own rule.
std::string_view selected_time_field(const plan::Plan& plan, std::string_view type) {
  const auto table = std::ranges::find(plan.sql.tables, type, &sema::SqlTable::type);
  if (table != plan.sql.tables.end() && !table->time_column.empty()) return table->time_column;
  const auto event = std::ranges::find(plan.events, type, &sema::DeclaredEvent::name);
  return event != plan.events.end() && event->time ? event->time->field : std::string_view();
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

Result<std::optional<EventTime>> time_in_column(const plan::Plan& plan, std::string_view type,
                                                const data::Map& fields) {
  const auto table = std::ranges::find(plan.sql.tables, plan.projection.resolve_type(type), &sema::SqlTable::type);
  if (table == plan.sql.tables.end() || table->time_column.empty()) return std::optional<EventTime>();
  const auto& entries = fields.entries();
  const auto field = data::find_name(entries, table->time_column, &data::Map::Entry::first);
  if (field == entries.end()) return std::optional<EventTime>();
  if (field->second.kind() == data::Kind::timestamp) return std::optional(field->second.as_time());
  codec::InputTimes times{.is_judged = true};
  const std::string text = data::display(field->second);
  if (const std::optional<EventTime> time = codec::TimeReader({.is_sql_column = true}, times).read(text)) return time;
  return Error(
      ErrorCode::invalid_data,
      fmt::format("cannot parse timestamp `{:.60}` in the time column `{}`, so the event keeps the time with which it "
                  "was submitted. Hint: use 2026-03-02T09:00:00Z or a Unix timestamp",
                  text, field->first));
}

Result<void> check_shared_tables(const plan::Plan& plan, const plan::Plan& other) {
  const auto conflict = [](std::string_view what, std::string_view a, std::string_view b) {
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("the rule files disagree about {}: `{}` and `{}`. Hint: use one of them in all files", what, a, b));
  };
  for (const sema::SqlTable& table : plan.sql.tables) {
    for (const std::string& type : other.projection.types()) {
      if (table.any_case && type != table.type && data::equal_in_any_case(type, table.type))
        return conflict("the spelling of a table", table.type, type);
    }
    const std::string_view field = data::unmarked(selected_time_field(other, table.type));
    if (!table.time_column.empty() && !field.empty() && !data::name_matches(table.time_column, field))
      return conflict("the time column of " + table.type, data::unmarked(table.time_column), field);
  }
  return {};
}

Result<void> check_unbounded_input(const plan::Plan& plan) {
  if (plan.sql.finite_construct.empty()) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("{} requires finite input, but live input does not end. Hint: {}, or run the query on files",
                           plan.sql.finite_construct, plan.sql.finite_hint));
}

}  // namespace varpulis::live
