#pragma once
#include <string>

#include "chaos/experiment.h"

namespace varpulis::chaos {

/// "10% of the events come up to 300ms late"
[[nodiscard]] std::string fault_text(const Disturbance& disturbance);
/// "`.watermark(out_of_order: 300ms)` in Paid, Unpaid"
[[nodiscard]] std::string advice_text(const Advice& advice);
/// "12,003 of 60,000 events, and 2 of 2 that contributed to alerts"
[[nodiscard]] std::string coverage_text(const Finding& finding);
/// That a fault on which no alert was found to depend was only sampled; empty otherwise.
[[nodiscard]] std::string sampling_note(const Finding& finding);
/// What is left to do about alerts that no operator has made proof against the fault.
[[nodiscard]] std::string_view last_resort(Fault fault);

}  // namespace varpulis::chaos
