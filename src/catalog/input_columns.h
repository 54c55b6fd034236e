#pragma once
// The first operator of a SQL stream. It adds a hidden column for each name that the input spells differently, so that
// the later operators use exact names.
#include <map>

#include "catalog/operator.h"

namespace varpulis::catalog {

inline constexpr std::string_view input_columns_name = "columns";

/// The field of the input for each name in the query. Fields may be marked (data/any_case.h).
using InputColumns = std::map<std::string, std::string, std::less<>>;

[[nodiscard]] OperatorSpecPtr input_columns(InputColumns columns);

}  // namespace varpulis::catalog
