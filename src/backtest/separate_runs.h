#pragma once
// The general way: a whole program for each variant. They share only the reading of the events.
#include "backtest/sweep.h"
#include "runtime/graph.h"

namespace varpulis::backtest {

/// One program, with its alerts counted.
class ScoredRun {
 public:
  /// `alerts` and `scorer` outlive this.
  ScoredRun(std::shared_ptr<const plan::Plan> plan, const std::vector<Alerts>& alerts, Scorer& scorer);

  // As those of Sweep.
  void feed(const data::Epoch& epoch);
  void finish();
  [[nodiscard]] Result<void> rewind();

  [[nodiscard]] const Tally& tally() const { return tally_; }
  [[nodiscard]] const AlertSink& sink() const { return sink_; }

 private:
  [[nodiscard]] runtime::StageObserver* observer() { return is_observed_ ? &times_ : nullptr; }

  std::shared_ptr<const plan::Plan> plan_;
  bool is_observed_;  // only where the times need it, because it disables fast paths
  RaiseTimes times_;
  Tally tally_;
  AlertSink sink_;
  std::unique_ptr<runtime::Graph> graph_;
  std::string before_end_;  // the saved state of the graph
};

/// `mask`: the parameters that the alerts depend on.
[[nodiscard]] Result<std::unique_ptr<Sweep>> make_separate_runs(const Setting& setting, Mask mask);

}  // namespace varpulis::backtest
