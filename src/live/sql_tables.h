#pragma once
// What the SQL of a program means for its readers.
#include "input/reader.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Whether a program with SQL names this field of the type.
[[nodiscard]] bool reads_column(const plan::Plan& plan, std::string_view type, std::string_view field);
/// The part of use_declarations() that concerns SQL.
void use_sql_tables(codec::ReaderOptions& options, const plan::Plan& plan);
/// For events that no reader decodes: the value of the type's time column, if the event has that column.
/// Fails if the value is not a time.
[[nodiscard]] Result<std::optional<EventTime>> time_in_column(const plan::Plan& plan, std::string_view type,
                                                              const data::Map& fields);
/// Fails if `other` spells a table of `plan` differently or gives it another time, so that they cannot share a reader.
[[nodiscard]] Result<void> check_shared_tables(const plan::Plan& plan, const plan::Plan& other);
/// Fails if the program has results only when its input ends.
[[nodiscard]] Result<void> check_unbounded_input(const plan::Plan& plan);

}  // namespace varpulis::live
