#pragma once
#include <string>

#include "chaos/experiment.h"

namespace varpulis::chaos {

/// "10% of the events come up to 300ms late"
[[nodiscard]] std::string fault_text(const Disturbance& disturbance);
/// "`.watermark(out_of_order: 300ms)` in Paid, Unpaid"
[[nodiscard]] std::string advice_text(const Advice& advice);
/// What is left to do about alerts that no operator has made proof against the fault.
[[nodiscard]] std::string_view last_resort(Fault fault);

}  // namespace varpulis::chaos
