#pragma once
// A scheduler on which work takes as long as the real processor needs for it, as if each thread had a core.
#include "sim/process.h"

namespace varpulis::sim {

/// Ns that the processor has spent on this run.
using ProcessorTime = std::function<std::int64_t()>;

class Metered final : public cluster::Scheduler {
 public:
  Metered(Process& process, ProcessorTime processor_time)
      : process_(process), processor_time_(std::move(processor_time)) {}

  [[nodiscard]] std::int64_t now() override { return process_.now(); }
  [[nodiscard]] std::int64_t date() override { return process_.date(); }
  void spawn(std::function<void()> work) override;
  [[nodiscard]] std::shared_ptr<cluster::Signal> signal() override;

  /// Time stands still while a fiber runs, and it pays at its next wait. What it does to others comes so much later.
  void when_paid(std::function<void()> work) { process_.after(debt(), std::move(work)); }
  /// By the fiber that runs, since the last call on it.
  [[nodiscard]] std::int64_t take_spent();

 private:
  class MeteredSignal;
  [[nodiscard]] std::int64_t debt() const { return resumed_at_ ? processor_time_() - *resumed_at_ : 0; }
  void pay();

  Process& process_;
  const ProcessorTime processor_time_;
  std::optional<std::int64_t> resumed_at_;  // none: no fiber of it runs
  std::map<const Timeline::Fiber*, std::int64_t> spent_;
};

}  // namespace varpulis::sim
