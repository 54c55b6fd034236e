#pragma once
// Decides which rows of the only input type can be skipped without changing results or counters.
#include "formats/shared/table/row_filters.h"
#include "plan/plan.h"

namespace varpulis::c_api {

/// A row that fails a bound of each alternative only advances time, and is counted by `streams`.
struct EntryConditions {
  std::vector<std::vector<codec::FieldBound>> alternatives;
  std::vector<std::string> streams;
};

/// None unless the program consists of filters, projections and plain sequences, which emit nothing at a deadline.
[[nodiscard]] std::optional<EntryConditions> entry_conditions(const plan::Plan& plan, const std::string& type);

}  // namespace varpulis::c_api
