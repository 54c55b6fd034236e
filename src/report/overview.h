#pragma once
#include <string>

#include "report/collector.h"
#include "report/hover.h"

namespace varpulis::report {

/// Events and outputs over event time, and by the clock where the collector knows it. Of a run with events.
[[nodiscard]] std::string rate_charts(const Collector& collector, HoverTexts& hover);
/// The numbers in outputs over event time; of a run with outputs.
[[nodiscard]] std::string line_charts(const Collector& collector, HoverTexts& hover);

}  // namespace varpulis::report
