#pragma once
// What aggregates of numbers pass over (data/quantity.h), counted and told alike for windows, lists, steps of patterns and trends.
#include <string_view>

#include "catalog/operator.h"

namespace varpulis::ops {

/// The i-th row has `text` for `argument`, of which an aggregate wants numbers.
void warn_of_text(std::string_view argument, std::string_view text, const data::Rows& rows, std::size_t i,
                  catalog::Effects& effects);

/// Whether a numeric aggregate also takes timestamps.
[[nodiscard]] inline bool takes_timestamps(std::string_view aggregate) {
  return aggregate == "min" || aggregate == "max";
}

/// Counts the values of a dense column of the rows that a numeric aggregate skips, and warns of the first.
void report_skipped(std::string_view argument, const data::Column& column, bool skips_times, const data::Rows& rows,
                    catalog::Effects& effects);

/// The i-th row is of a list that has both numbers and durations for `argument`.
void warn_of_kinds(std::string_view argument, const data::Rows& rows, std::size_t i, catalog::Effects& effects);

/// The i-th row has a null that a distinct count includes. `call`: its text without the closing parenthesis.
void warn_of_counted_null(std::string_view call, const data::Rows& rows, std::size_t i, catalog::Effects& effects);
/// That warning for the first null in `column`, the first argument of `call`, if its aggregate asks for it. Also warns
/// of numbers in strings, which SQL's MIN and MAX order as text.
void report_counted_null(const catalog::BoundAggregate& call, const data::Column& column, const data::Rows& rows,
                         catalog::Effects& effects);

/// Texts and mixed kinds for the events of a pattern. `path`: as catalog::FieldPath has it. `items`: by row, the steps that it fits, as bits; `steps`: those that
/// the aggregate is over.
void report_of_steps(std::string_view path, std::span<const std::uint64_t> items, std::uint64_t steps,
                     const data::Rows& rows, catalog::Effects& effects);

}  // namespace varpulis::ops
