#pragma once
// What a program hands to its successor at the end of an epoch: a checkpoint without the state of the engine, which the
// successor has worked out from the journal.
#include <cstdint>
#include <string>
#include <string_view>

#include "base/time.h"
#include "live/checkpoints.h"

namespace varpulis::live {

struct Handover {
  std::uint64_t position = 0;  // the next one of the engine
  EventTime clock = {};        // how far silence has brought the time, so that a move puts off no deadline
  Checkpoint places = {};      // of inputs and outputs, and the rows that have not arrived

  [[nodiscard]] std::string bytes() const;
  [[nodiscard]] static Result<Handover> of(std::string_view bytes);
};

}  // namespace varpulis::live
