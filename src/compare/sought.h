#pragma once
#include "compare/comparison.h"

namespace varpulis::compare {

/// An alert about which a pass is to find something out, and where that goes. Both are owned by the Comparison.
struct Sought {
  const Alert* alert = nullptr;
  Explanation* explanation = nullptr;
  bool is_partial = false;  // Differing::is_partial
};

}  // namespace varpulis::compare
