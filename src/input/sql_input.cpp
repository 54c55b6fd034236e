#include "input/sql_input.h"

#include "data/any_case.h"

namespace varpulis::codec {

std::optional<TimeUnit> unit_of_format(std::string_view format) {
  if (format == "unix_s") return TimeUnit::seconds;
  return format == "unix_ms" ? std::optional(TimeUnit::milliseconds) : std::nullopt;
}

Result<void> use_time_columns(const ReaderOptions& options, DecodeOptions& decode) {
  const std::string given = decode.time_field;
  for (DeclaredTime& declared : decode.declared_times) {
    TimeSpelling& spelling = declared.spelling;
    if (!spelling.is_sql_column) continue;
    const bool is_only = declared.event == options.only_table;
    const bool is_given_beside = declared.need == TimeNeed::optional && !given.empty();  // for rows without the column
    // In other inputs, the option may be meant for the types without a time column.
    if (!given.empty() && !is_given_beside && (is_only || declared.event == decode.event_type)) {
      if (!data::name_matches(declared.field, given)) {
        return Error(
            ErrorCode::invalid_argument,
            fmt::format("the time field `{}` conflicts with the query, which selects `{}` as the time column of "
                        "`{}`. Hint: remove the option, or change the query",
                        given, data::unmarked(declared.field), declared.event));
      }
      decode.time_field.clear();
    }
    const bool has_unit = spelling.unit != options.decode.time_unit;
    if (is_only && decode.ignores_type_members) decode.time_unit = spelling.unit;  // there is no other type
    if (is_only)
      decode.is_sql_time = !spelling.format && spelling.zone == nullptr && spelling.unit == decode.time_unit &&
                           !is_given_beside && !(has_unit && decode.time_format);
    if (!spelling.format && !has_unit) spelling.format = decode.time_format;
    if (spelling.zone == nullptr) spelling.zone = decode.time_zone;
  }
  return {};
}

void use_only_table(const std::string& table, DecodeOptions& decode) {
  if (decode.event_type.empty()) decode.event_type = table;
  const auto is_column = [&](std::string_view field) {
    return std::ranges::any_of(decode.names_read,
                               [field](const std::string& name) { return data::name_matches(name, field); });
  };
  if (is_column("event_type") || is_column("EventID")) decode.ignores_type_members = true;
  if (is_column("type")) decode.selectable_types.emplace();
}

}  // namespace varpulis::codec
