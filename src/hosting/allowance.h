#pragma once
#include <cstddef>
#include <cstdint>
#include <string>

namespace varpulis::hosting {

/// Whether a program may take more from its connectors. What it does not take waits where it is, and nothing is lost.
struct Allowance {
  std::int64_t wait_ns = 0;           // then it asks again; 0: it may go on
  std::size_t events_max = SIZE_MAX;  // in its next step
  std::string why = {};               // it waits: a sentence for the operator
};

}  // namespace varpulis::hosting
