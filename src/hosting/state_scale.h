#pragma once
// How large the state of a program is as a checkpoint would have it.
#include <atomic>
#include <cstdint>

#include "base/clock.h"
#include "engine/engine.h"

namespace varpulis::hosting {

/// Engines estimate from samples, which miss a few very large values, although those may be nearly all
/// of a state. Saving it counts everything, but takes time in proportion to it. So a state is weighed when the process
/// has grown by more than the estimate explains, and when a program comes to rest after much input: the process may
/// have used memory for it that it had already. On the thread of the program, but for set().
class StateScale {
 public:
  struct Sizes {
    std::uint64_t process = 0, estimate = 0;  // bytes
    std::uint64_t input = 0;                  // bytes that the program has read so far
  };
  /// Growth of less than `least_bytes` is not looked into.
  StateScale(Clock& clock, std::uint64_t least_bytes, std::uint64_t process_bytes)
      : clock_(clock), least_bytes_(least_bytes), then_{.process = process_bytes}, lowest_(process_bytes) {}

  [[nodiscard]] bool is_due(const engine::Engine& engine, const Sizes& now);
  /// Whether enough was read since the last weighing to change the result.
  [[nodiscard]] bool has_read_much(std::uint64_t input) const;
  /// A weighing begins. Returns its number for end(), which ignores all but the latest.
  [[nodiscard]] std::uint64_t begin(const engine::Engine& engine, const Sizes& now);
  void end(std::uint64_t weighing, std::uint64_t bytes);
  /// Another state has taken its place, which may be smaller.
  void reset(std::uint64_t bytes = 0) {
    bytes_ = bytes;
    ++weighings_;
  }
  /// The size of a checkpoint that was made or loaded. Any thread.
  void set(std::uint64_t bytes) { bytes_ = bytes; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  Clock& clock_;
  const std::uint64_t least_bytes_;
  std::atomic<std::uint64_t> bytes_ = 0;
  // Of the last weighing.
  Sizes then_;
  std::uint64_t position_ = 0, weighings_ = 0;
  std::int64_t begun_ = 0, ended_ = 0, took_ = 0;
  std::uint64_t lowest_;  // that the process has had since
};

}  // namespace varpulis::hosting
