#pragma once
#include "catalog/operator.h"

namespace varpulis::catalog {

/// An emitter that can consume results while the operator is still running. One step of time may close any number of
/// windows, whose results would otherwise all be in memory at once.
class GroupEmitter : public Emitter {
 public:
  /// A group ends with the list that reaches this size.
  static constexpr std::size_t group_rows = 32'768;

  /// All lists from `first` on are complete and emitted, and the operator will not refer to them again. They may be
  /// renumbered, which lowers OperatorContext::next_list.
  virtual void end_group(std::uint32_t first) = 0;
};

}  // namespace varpulis::catalog
