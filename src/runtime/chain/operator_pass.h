#pragma once
#include "catalog/stepwise_operator.h"
#include "runtime/chain/timeline.h"
#include "runtime/stage_runner.h"

namespace varpulis::runtime {

/// Null if the operator offers only process() and fire().
[[nodiscard]] catalog::StepwiseOperator* as_stepwise(catalog::Operator& op);

/// What determines the time of an operator during an epoch.
struct OperatorClock {
  std::span<const EventTime> time;           // by position: the minimum over its stage and the stages that delay it
  std::span<const catalog::TimeStep> steps;  // of its own stage; the first one is at position 0
  BoundReader upstream = {};                 // of operators in earlier stages
  BoundReader own_stage = {};                // of earlier operators in its stage
};

/// Runs one operator over a whole epoch, and inserts its deadlines into the timeline.
class OperatorPass final : private catalog::Emitter {
 public:
  struct Setup {
    std::uint32_t op = 0;
    OperatorClock clock;
    BoundHistory* bounds = nullptr;  // receives the changes of its lower bound; null: they are not needed
    bool one_by_one = false;         // plan::Component::one_by_one
  };

  /// All references outlive the pass.
  OperatorPass(StageRunner& runner, const StageCall& call, Timeline& timeline, const MomentRows& input, Setup setup);

  [[nodiscard]] MomentRows run();
  /// After run(): the rows that skip the remaining operators.
  [[nodiscard]] std::vector<MomentRows>& passed_by() { return passed_by_; }

 private:
  void emit(data::Rows rows) override;

  void run_untimed();
  void run_timed();
  void fire_due(std::uint32_t index);
  void fire(std::uint32_t index, catalog::Deadline deadline);
  /// The rows [begin, end) are those of one moment.
  void take(std::uint32_t begin, std::uint32_t end);
  void after_step(Moment moment);
  void update_horizon();

  /// Sets the context for `moment`, with the lower bounds before `index`.
  void enter(Moment moment, std::uint32_t index);
  [[nodiscard]] EventTime time_of(Moment moment, std::uint32_t index);
  /// Whether the results of `row` can be attributed to its moment if it shares a call with the row before it.
  [[nodiscard]] bool can_share_call(std::uint32_t row) const;
  void process_pending();
  void collect_passed_by();
  void attribute(const data::Rows& results, std::vector<Moment>& moments) const;

  StageRunner& runner_;
  Timeline& timeline_;
  const MomentRows& input_;
  Setup setup_;
  const catalog::OperatorSpec& spec_;
  catalog::Operator& operator_;
  catalog::StepwiseOperator* stepwise_;
  catalog::OperatorContext context_;
  bool keeps_lists_;
  bool under_watermark_;
  EventTime horizon_;  // no deadline is earlier, including those that pending rows may cause
  std::uint32_t pending_begin_ = 0, pending_end_ = 0;  // input rows that wait for one call of process()
  bool is_pending_ahead_ = false;                      // a pending row is later than the time at which it arrived
  std::uint32_t first_list_;
  std::vector<Moment> moment_of_list_;  // from first_list_ on; of a stepwise operator
  std::optional<Moment> firing_;        // during Operator::fire()
  std::vector<data::Rows> results_;
  std::vector<Moment> result_moments_;
  std::vector<MomentRows> passed_by_;
};

}  // namespace varpulis::runtime
