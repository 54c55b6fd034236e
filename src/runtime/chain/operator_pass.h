#pragma once
#include "catalog/timed_operator.h"
#include "plan/plan.h"
#include "runtime/chain/operator_clock.h"
#include "runtime/chain/trace.h"

namespace varpulis::runtime {

/// Runs one timed operator along a timeline, and inserts its deadlines.
class OperatorPass {
 public:
  struct Setup {
    const plan::Stage& stage;
    std::uint32_t op = 0;
    const catalog::OperatorFlags& flags;
    const TimeSources& sources;
    OperatorProgress& progress;
    FrontierHistory* frontier = nullptr;         // receives its changes; null: nothing follows it
    std::vector<TracedMoment>* trace = nullptr;  // likewise, its deadlines
    bool ends_with_event = true;                 // otherwise, the last moment only limits the deadlines
    bool is_last = false;                        // no row follows this timeline
    bool has_tables = false;                     // its component has
  };

  /// All references outlive the pass.
  OperatorPass(catalog::TimedOperator& timed, catalog::OperatorContext& context, Timeline& timeline,
               const Setup& setup);

  void run(const data::Rows& rows, catalog::Emitter& out);

 private:
  /// Fires the deadlines that `reachable` reaches and that precede the moment at `index`.
  void fire_before(std::uint32_t index, EventTime reachable);
  void fire(std::uint32_t index, const catalog::Deadline& deadline, catalog::DueTime own, EventTime reachable);
  [[nodiscard]] bool precedes(const catalog::Deadline& deadline, catalog::DueTime own, MomentId rival) const;
  [[nodiscard]] bool is_event(MomentId id) const { return id < timeline_.events() && setup_.ends_with_event; }
  /// The rows of the deadline look tables up as of this time, or of their timestamps if those are later.
  [[nodiscard]] EventTime time_of_lookups(const catalog::Deadline& deadline) const;
  [[nodiscard]] bool is_inferred(std::uint32_t position);
  /// If a reader awaits the next deadline, this also updates `horizon_`.
  [[nodiscard]] Frontier current_frontier();
  void after_step(MomentId moment);

  catalog::TimedOperator& timed_;
  catalog::OperatorContext& context_;
  Timeline& timeline_;
  const Setup setup_;
  const bool sorts_by_due_time_;
  OperatorClock clock_;
  EventTime horizon_;     // no deadline is earlier
  std::size_t step_ = 0;  // in TimeSources::steps
};

}  // namespace varpulis::runtime
