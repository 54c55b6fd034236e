#include "live/sql_tables.h"

#include "data/any_case.h"
#include "data/text.h"
#include "input/sql_input.h"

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

bool has_time_column(const plan::Plan& plan, const std::string& type) {
  const auto table = std::ranges::find(plan.sql.tables, type, &sema::SqlTable::type);
  return table != plan.sql.tables.end() && !table->time_column.empty();
}

/// Whether the program needs a time of a table for which no query names one, as a VPL window over it does.
bool needs_detected_time(const plan::Plan& plan, const std::string& type) {
  const auto event = std::ranges::find(plan.events, type, &sema::DeclaredEvent::name);
  if (event != plan.events.end() && event->time) return true;
  const auto is_timed = [](const catalog::BoundOperator& each) {
    return each.name == "window" || each.spec->pattern();
  };
  return std::ranges::any_of(plan.stages, [&](const plan::Stage& stage) {
    return std::ranges::binary_search(stage.input_types, type) &&
           std::ranges::none_of(stage.input_types, std::bind_front(&has_time_column, std::cref(plan))) &&
           (stage.settings.event_time || std::ranges::any_of(stage.operators, is_timed));
  });
}

bool is_untimed(const plan::Plan& plan, const sema::SqlTable& table) {
  return plan.sql.needs_time_order && table.time_column.empty() && !table.needs_row_time &&
         !needs_detected_time(plan, table.type);
}

/// Without views and other streams.
std::vector<codec::QueriedTable> queried_tables(const plan::Plan& plan) {
  std::vector<codec::QueriedTable> tables;
  for (const sema::SqlTable& table : plan.sql.tables) {
    const auto reads_it = [&table](const plan::Stage& stage) {
      return std::ranges::binary_search(stage.input_types, table.type);
    };
    if (plan.reads_sigma_events || std::ranges::none_of(plan.stages, reads_it)) continue;
    tables.push_back({.type = table.type, .any_case = table.any_case, .is_untimed = is_untimed(plan, table)});
  }
  return tables;
}

/// By a query or by `@time`; empty: any.
std::string_view selected_time_format(const plan::Plan& plan, std::string_view type) {
  const auto table = std::ranges::find(plan.sql.tables, type, &sema::SqlTable::type);
  if (table != plan.sql.tables.end() && !table->time_format.empty()) return table->time_format;
  const auto event = std::ranges::find(plan.events, type, &sema::DeclaredEvent::name);
  return event != plan.events.end() && event->time ? event->time->format : std::string_view();
}

std::optional<EventTime> parse_time_column(std::string_view text, std::string_view format) {
  codec::TimeSpelling spelling{.is_sql_column = true};
  if (const std::optional<codec::TimeUnit> unit = codec::unit_of_format(format)) spelling.unit = *unit;
  else if (!format.empty()) {
    if (Result<TimeFormat> compiled = TimeFormat::compile(format))
      spelling.format = std::make_shared<const TimeFormat>(std::move(*compiled));
  }
  codec::InputTimes times{.is_judged = true};
  return codec::TimeReader(std::move(spelling), times).read(text);
}

}  // namespace

bool reads_column(const plan::Plan& plan, std::string_view type, std::string_view field) {
  if (plan.sql.tables.empty()) return false;
  const data::Projection::Type* const read = plan.projection.find(type);
  const auto matches = [field](const std::string& name) { return data::name_matches(name, field); };
  return read != nullptr && std::ranges::any_of(read->fields, matches);
}

std::vector<std::string> tables_following_clock(const plan::Plan& plan) {
  const auto is_dated = [&plan](const std::string& type) {
    const auto table = std::ranges::find(plan.sql.tables, type, &sema::SqlTable::type);
    return table != plan.sql.tables.end() && !table->time_column.empty() && !table->is_time_optional;
  };
  std::vector<std::string> types;
  for (const sema::SqlTable& table : plan.sql.tables) {
    const auto combines_it = [&](const plan::Stage& stage) {
      std::vector<std::string> inputs = stage.input_types;
      for (const std::uint32_t rank : stage.needed)
        std::ranges::copy(plan.stages[rank].input_types, std::back_inserter(inputs));
      return std::ranges::count(inputs, table.type) > 0 && std::ranges::any_of(inputs, is_dated);
    };
    if (is_untimed(plan, table) && std::ranges::any_of(plan.stages, combines_it)) types.push_back(table.type);
  }
  return types;
}

void use_sql_tables(codec::ReaderOptions& options, const plan::Plan& plan) {
  const std::string only = only_table(plan);
  const bool has_other_program = !options.decode.names_read.empty();
  options.only_table = has_other_program && options.only_table != only ? std::string() : only;
  std::vector<codec::QueriedTable> tables = queried_tables(plan);
  if (has_other_program && options.sql.tables != tables) tables.clear();
  options.sql.tables = std::move(tables);
  options.decode.event_type = std::string(plan.projection.resolve_type(options.decode.event_type));
  for (const sema::SqlTable& table : plan.sql.tables) {
    if (table.time_column.empty()) continue;
    auto words = std::ranges::find(options.times, table.type, &codec::TimeWords::event);
    if (words == options.times.end()) words = options.times.insert(words, {.event = table.type});
    words->field = table.time_column;
    words->is_sql_column = true;
    words->any_case_event = table.any_case;
    words->need = table.is_time_optional ? codec::TimeNeed::optional : codec::TimeNeed::required;
    if (!table.time_format.empty()) words->format = table.time_format;
  }
  options.needs_time_order |= plan.sql.needs_time_order;
}

Result<std::optional<EventTime>> time_in_column(const plan::Plan& plan, std::string_view type,
                                                const data::Map& fields) {
  const auto table = std::ranges::find(plan.sql.tables, plan.projection.resolve_type(type), &sema::SqlTable::type);
  if (table == plan.sql.tables.end() || table->time_column.empty()) return std::optional<EventTime>();
  const auto& entries = fields.entries();
  const auto field = data::find_name(entries, table->time_column, &data::Map::Entry::first);
  if (field == entries.end() || field->second.is_absent()) {
    if (table->is_time_optional || data::name_matches(table->time_column, "timestamp"))
      return std::optional<EventTime>();
    return Error(ErrorCode::invalid_data,
                 fmt::format("the time column `{}` is missing or null", data::unmarked(table->time_column)));
  }
  if (field->second.kind() == data::Kind::timestamp) return std::optional(field->second.as_time());
  const std::string text = data::display(field->second);
  if (const std::optional<EventTime> time = parse_time_column(text, selected_time_format(plan, table->type)))
    return time;
  return Error(ErrorCode::invalid_data,
               fmt::format("cannot parse timestamp `{:.60}` in the time column `{}`", text, field->first));
}

std::vector<std::string> first_input_faults(const plan::Plan& plan, const codec::EventReader& reader,
                                            const codec::ReadCounts& before) {
  std::vector<std::string> messages;
  if (!plan.sql.needs_time_order) return messages;
  const codec::ReadCounts now = reader.counts();
  const bool is_first_bad = before.bad_records == 0 && now.bad_records > 0;
  const bool is_first_untimed = before.times_unread == 0 && now.times_unread > 0;
  if (!is_first_bad && !is_first_untimed) return messages;
  for (codec::Finding& finding : reader.findings()) {
    if ((is_first_bad && finding.topic == "record") || (is_first_untimed && finding.topic == "time"))
      messages.push_back(std::move(finding.text));
  }
  return messages;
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
    const std::string_view format = selected_time_format(other, table.type);
    if (!table.time_format.empty() && !field.empty() && format != table.time_format)
      return conflict("the time format of " + table.type, table.time_format, format.empty() ? "the default" : format);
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
