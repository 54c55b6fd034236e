#pragma once
// The general way: a whole program for each variant. They share only the reading of the events.
#include "backtest/sweep.h"
#include "runtime/graph.h"

namespace varpulis::backtest {

/// One program, with its alerts counted.
class ScoredRun {
 public:
  /// `alerts` and `scorer` outlive this.
  ScoredRun(std::shared_ptr<const plan::Plan> plan, const std::vector<Alerts>& alerts, Scorer& scorer)
      : sink_(alerts, scorer, tally_), graph_(std::move(plan), {}) {}

  void feed(const data::Epoch& epoch) { graph_.run(epoch, sink_, nullptr); }
  void finish() { graph_.finish(sink_, nullptr); }
  [[nodiscard]] const Tally& tally() const { return tally_; }
  [[nodiscard]] const AlertSink& sink() const { return sink_; }

 private:
  Tally tally_;
  AlertSink sink_;
  runtime::Graph graph_;
};

/// `mask`: the parameters that the alerts depend on.
[[nodiscard]] Result<std::unique_ptr<Sweep>> make_separate_runs(const Setting& setting, Mask mask);

}  // namespace varpulis::backtest
