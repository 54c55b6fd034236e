#pragma once
// Counts what a run does, for --metrics alone.
#include <chrono>
#include <optional>

#include "apps/varpulis/run/forwarding_sink.h"
#include "live/meter.h"

namespace varpulis::app {

class RunMeter final : public ForwardingSink {
 public:
  using ForwardingSink::ForwardingSink;
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;

  /// Before each epoch is fed. `read`: what the program reads.
  void look_at(const data::Epoch& epoch, const data::Projection& read);
  /// After each step.
  void end_step();
  [[nodiscard]] live::Meter& meter() { return meter_; }

 private:
  live::Meter meter_;
  std::optional<std::chrono::steady_clock::time_point> begun_;  // the step, if it had events
};

}  // namespace varpulis::app
