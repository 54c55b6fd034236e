#pragma once
// What the SQL of a program means for its readers.
#include "input/reader.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Whether a program with SQL names this field of the type.
[[nodiscard]] bool reads_column(const plan::Plan& plan, std::string_view type, std::string_view field);
/// The tables without a time that a query combines with one that has a time column. A live row of them that has no
/// timestamp gets the engine clock, because its arrival time would make the rows of the other tables late.
[[nodiscard]] std::vector<std::string> tables_following_clock(const plan::Plan& plan);
/// The part of use_declarations() that concerns SQL.
void use_sql_tables(codec::ReaderOptions& options, const plan::Plan& plan);
/// For events that no reader decodes: the value of the type's time column; no result if it needs none.
/// Fails, without a hint, if the value is missing or not a time.
[[nodiscard]] Result<std::optional<EventTime>> time_in_column(const plan::Plan& plan, std::string_view type,
                                                              const data::Map& fields);
/// For a program with a time column: the messages about the first rejected record and the first record without a time,
/// if the reader has met them since it had the counts `before`.
[[nodiscard]] std::vector<std::string> first_input_faults(const plan::Plan& plan, const codec::EventReader& reader,
                                                          const codec::ReadCounts& before);
/// Fails if `other` spells a table of `plan` differently or gives it another time, so that they cannot share a reader.
[[nodiscard]] Result<void> check_shared_tables(const plan::Plan& plan, const plan::Plan& other);
/// Fails if the program has results only when its input ends.
[[nodiscard]] Result<void> check_unbounded_input(const plan::Plan& plan);

}  // namespace varpulis::live
