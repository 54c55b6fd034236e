#pragma once
#include "base/time.h"

namespace varpulis::runtime {

/// Lower bounds of the timestamps that some streams can still emit.
struct OutputTime {
  EventTime time = EventTime::min();     // unless input is late
  EventTime pending = EventTime::max();  // if no more input arrives
};

}  // namespace varpulis::runtime
