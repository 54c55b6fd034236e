#pragma once
// One stream in all its variants: a tree. The pipeline is cut wherever an operator brings in another parameter, and
// each segment runs once for each variant of the parameters up to there.
#include <deque>

#include "backtest/thinning.h"
#include "backtest/time_limits.h"
#include "runtime/stage_runner.h"
#include "runtime/stage_time.h"

namespace varpulis::backtest {

/// What the streams are asked to do. The last two are the end of the input, as in runtime::BatchScheduler.
enum class Phase : std::uint8_t { events, last_deadlines, rest };

class SharedStream {
 public:
  /// `stage` is of the first combination. `streams` are those before it by rank, null where they are not needed; they,
  /// the stage and `times` outlive this. `is_read`: another stream needs its rows.
  SharedStream(const Setting& setting, const plan::Stage& stage,
               const std::vector<std::unique_ptr<SharedStream>>& streams, RaiseTimes& times, bool is_read);
  [[nodiscard]] Result<void> build();

  /// After the streams that it reads.
  void run(Phase phase, const runtime::Arrivals& arrivals);
  /// Copies the state of all operators, and returns to that copy.
  void save();
  void restore();
  void add_to(Tally& tally, std::size_t combination) const;

 private:
  struct Node {
    Node(const plan::Plan& of, plan::Stage part)
        : plan(of), segment(std::move(part)), runner(std::make_unique<runtime::StageRunner>(segment)) {}
    const plan::Plan& plan;
    plan::Stage segment;
    std::unique_ptr<runtime::StageRunner> runner, saved;
    std::size_t combination = 0, variant = 0, level = 0;
    std::vector<Node*> children;
    runtime::Produced produced;  // in the last level of a stream that is read
  };
  struct Level {
    Level(const Grid& grid, Mask mask) : tallies(grid, mask) {}
    Tallies tallies;
    std::deque<Node> nodes;  // by variant
  };

  [[nodiscard]] bool can_be_cut() const;
  [[nodiscard]] Result<std::size_t> build_ending(std::vector<Mask>& masks);
  [[nodiscard]] Result<void> add_level(std::size_t begin, std::size_t end, Mask mask);
  [[nodiscard]] data::Rows input_of(Node& node, const runtime::RawRows::List& raw, const data::Epoch& epoch);
  [[nodiscard]] bool takes_sparse_steps() const;
  void run(Node& node, data::Rows rows, Phase phase, const data::Epoch& epoch);

  Setting setting_;
  const plan::Stage& stage_;
  const std::vector<std::unique_ptr<SharedStream>>& streams_;
  RaiseTimes& raise_times_;
  bool is_read_;
  std::deque<Level> levels_;
  std::unique_ptr<Ending> ending_;  // null: the levels have all operators
  TimeLimits limits_;               // that the ending applies; the one level runs with the longest
  runtime::StageTime time_;
  std::vector<catalog::TimeStep> steps_;     // of the epoch at hand, the same for all variants
  std::optional<SparseSteps> sparse_steps_;  // for the last level; none: it needs all
  std::optional<Mask> step_conditions_;      // what those of the pattern depend on; none: it needs all rows
  runtime::WarningDeduplicator warnings_;
};

}  // namespace varpulis::backtest
