#pragma once
#include <memory>

#include "base/parallel_for.h"

namespace varpulis::runtime {

class Prefilter;

/// Implemented by the engine::OutputSink of engines that receive the same epochs.
class SharedResources {
 public:
  virtual ~SharedResources() = default;
  /// Null: the engine makes its own if needed.
  [[nodiscard]] virtual std::shared_ptr<Prefilter> prefilter() const = 0;
  /// Runs the independent stages of an epoch. Null: the calling thread does.
  [[nodiscard]] virtual ParallelFor parallel_for() const = 0;
};

}  // namespace varpulis::runtime
