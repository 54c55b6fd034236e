#pragma once
#include <utility>

#include "os/cpu_time.h"

namespace varpulis::hosting {

/// Measures the CPU time of decoding and processing an epoch. It excludes waiting for a processor, and the delivery and
/// checkpoint that follow: a smaller epoch shortens none of those, and would repeat them more often.
class EpochTimer {
 public:
  void start() {
    started_ = os::thread_cpu_time();
    used_.reset();
  }
  /// Call it on the thread that called start().
  void stop() {
    if (const auto started = std::exchange(started_, std::nullopt))
      used_ = os::thread_cpu_time().value_or(*started) - *started;
  }
  /// In nanoseconds. None: no epoch has ended, or the system cannot measure it.
  [[nodiscard]] std::optional<std::int64_t> used() const { return used_; }

 private:
  std::optional<std::int64_t> started_, used_;
};

}  // namespace varpulis::hosting
