#pragma once
// What a warning about a missing field adds where the input has a similar name. The schemas of inputs hold such names
// even though the program does not read them (data/epoch_builder.cpp).
#include <string>
#include <string_view>

#include "catalog/evaluation.h"

namespace varpulis::catalog {

/// "; did you mean `temperature`?", or nothing. O(fields of the rows).
[[nodiscard]] std::string field_hint(std::string_view missing, const data::Rows& rows);
/// The text of `why`, with that hint if it tells of a missing field.
[[nodiscard]] std::string with_field_hint(const NoValue& why, const data::Rows& rows);

/// The text of `why` with its own hint, or else with the remedy for its cause.
[[nodiscard]] std::string hinted_cause(const NoValue& why);
/// "`subject` has no value: ...", with the suggested field, or else with the remedy for the cause.
[[nodiscard]] std::string no_value_warning(std::string_view subject, const NoValue& why, const data::Rows& rows);
[[nodiscard]] std::string non_boolean_warning(std::string_view condition, std::string_view found);

}  // namespace varpulis::catalog
