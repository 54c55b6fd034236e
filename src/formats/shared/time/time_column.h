#pragma once
// The column that a declaration or a SQL query selects as the event time of a type.
#include "formats/shared/time/own_time.h"

namespace varpulis::codec {

/// The event type of a declaration, as data::name_matches() takes it.
[[nodiscard]] std::string event_pattern(const DeclaredTime& declared);
/// Null: the type has none.
[[nodiscard]] const DeclaredTime* declared_time_of(const DecodeOptions& options, std::string_view type);
/// The possibly marked name of the type's SQL time column, if a decoder may read it like DecodeOptions::time_field.
[[nodiscard]] std::optional<std::string_view> plain_time_column(const DecodeOptions& options, std::string_view type);
/// Whether records of the type may lack their SQL time column.
[[nodiscard]] bool has_optional_time(const DecodeOptions& options, std::string_view type);

/// Units are inferred from the size of each number, so a column with several of them is not in numeric order. That
/// ends a file with an error. Requires DecodeOptions::is_sql_time, because the input has one state for it.
void check_time_unit(const OwnTime& own, Faults& faults);

}  // namespace varpulis::codec
