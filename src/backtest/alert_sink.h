#pragma once
// What counts as an alert, and the sink that scores it.
#include <string>
#include <vector>

#include "backtest/scorer.h"
#include "plan/plan.h"
#include "runtime/effect_buffer.h"

namespace varpulis::backtest {

/// What of a stream counts.
enum class Alerts : std::uint8_t {
  none,
  outputs,
  lines,  // those of `.alert`, in a stream without outputs
};

/// By rank of the stages. `rules`: the names of the streams that count; empty: all. Errors: a name is unknown, or
/// nothing counts.
[[nodiscard]] Result<std::vector<Alerts>> alerts_of(const plan::Plan& plan, const std::vector<std::string>& rules);

class AlertSink final : public runtime::EffectSink {
 public:
  /// All outlive this.
  AlertSink(const std::vector<Alerts>& alerts, Scorer& scorer, const RaiseTimes& times, Tally& tally)
      : alerts_(alerts), scorer_(scorer), times_(times), tally_(tally) {}

  void output(std::uint32_t stage, const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void alert(std::uint32_t stage, std::uint64_t root, EventTime time, std::string_view message,
             std::string_view webhook) override;
  void warning(std::uint32_t stage, std::string_view message) override {
    if (scorer_.counts_alerts()) warnings_.emplace_back(stage, message);
  }
  void write(std::uint32_t, std::size_t, const data::Rows&, std::size_t, std::size_t) override {}
  void print(std::uint32_t, std::string_view) override {}
  void log(std::uint32_t, catalog::LogLevel, std::string_view) override {}
  void match(std::uint32_t, const catalog::MatchRecord&) override {}
  void end_epoch(std::uint64_t) override {}

  /// With the ranks of their stages.
  [[nodiscard]] const std::vector<std::pair<std::uint32_t, std::string>>& warnings() const { return warnings_; }

 private:
  const std::vector<Alerts>& alerts_;
  Scorer& scorer_;
  const RaiseTimes& times_;
  Tally& tally_;
  std::vector<std::pair<std::uint32_t, std::string>> warnings_;
};

}  // namespace varpulis::backtest
