#pragma once
#include "base/clock.h"
#include "hosting/pipeline_alert_gate.h"
#include "live/outlets.h"

namespace varpulis::hosting {

/// Treats the alert store like a sink of one pipeline: an alert is either acknowledged or contained in the checkpoint,
/// and a full queue applies backpressure. Checkpoints also get the gate's history of silences.
class AlertOutlets final : public live::Outlets {
 public:
  /// All references outlive it.
  AlertOutlets(std::string program, AlertOutlet& outlet, PipelineAlertGate& gate, Clock& clock)
      : program_(std::move(program)), outlet_(outlet), gate_(gate), clock_(clock) {}

  void add(Alerts alerts);

  [[nodiscard]] Result<bool> pass_on(bool at_once) override;
  [[nodiscard]] std::optional<std::int64_t> full_until() const override;
  [[nodiscard]] Result<bool> secure(std::uint64_t /*position*/) override { return pass_on(true); }
  void withhold() override { withholds_ = true; }
  void note_checkpoint() override;
  [[nodiscard]] std::vector<live::OutputPlace> unsent() override;
  [[nodiscard]] std::vector<live::OutputPlace> context() override;
  void take_up(const std::vector<live::OutputPlace>& places) override;

  /// The number of alerts and resolutions that the store has not acknowledged.
  [[nodiscard]] std::size_t pending() const;

 private:
  [[nodiscard]] Result<void> requeue(std::string_view saved);

  const std::string program_;
  AlertOutlet& outlet_;
  PipelineAlertGate& gate_;
  Clock& clock_;
  bool withholds_ = false;
  std::vector<Alerts> withheld_;
  std::optional<Error> failure_;
};

}  // namespace varpulis::hosting
