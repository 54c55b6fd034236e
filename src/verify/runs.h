#pragma once
#include "compare/difference.h"
#include "verify/recorded_events.h"

namespace varpulis::verify {

/// Runs programs over one recorded input.
struct Runs {
  struct Side {
    std::shared_ptr<const plan::Plan> plan;
    RecordedEvents::Order order = RecordedEvents::Order::arrival;
  };

  const RecordedEvents& events;
  compare::Setup setup;
  std::int64_t delay_max = 0;  // as Disorder::delay_max()

  [[nodiscard]] Result<compare::Difference> difference(const Side& before, const Side& after) const;
  /// From event-time order to arrival order: a gained alert is false, and a lost one was missed.
  [[nodiscard]] Result<compare::Difference> effect_of_order(const std::shared_ptr<const plan::Plan>& plan) const {
    return difference({plan, RecordedEvents::Order::time}, {plan, RecordedEvents::Order::arrival});
  }
  /// The position of the first recorded item.
  [[nodiscard]] Result<std::uint64_t> first_position(const std::shared_ptr<const plan::Plan>& plan) const;
};

}  // namespace varpulis::verify
