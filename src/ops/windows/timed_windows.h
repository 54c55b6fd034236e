#pragma once
// What policies of windows with deadlines share: how an epoch's rows and the steps of stream time come together.
#include "ops/rows/time_merge.h"
#include "ops/windows/window_policy.h"

namespace varpulis::ops {

/// `Windows`, which derives from this, has:
///   void prepare(const WindowRows&)                                            room for their slots
///   void arrive(const WindowRows&, std::size_t i, WindowChanges&)              the i-th row, alone
///   bool is_due(bool end_of_input)                                             stream time reaches a deadline
///   void fire_due(std::uint32_t position, WindowChanges&)                      acts on the first of them
template <typename Windows>
class TimedWindows : public WindowPolicy {
 public:
  void advance(catalog::TimeSteps steps, const WindowRows& rows, const WindowEpoch& epoch,
               WindowChanges& changes) override {
    Windows& windows = static_cast<Windows&>(*this);
    windows.prepare(rows);
    const auto is_due = [&] { return windows.is_due(epoch.end_of_input); };
    for_each_position(
        steps, rows.count, [&](std::uint32_t i) { return rows.position[i]; }, epoch.positions, epoch.end_of_input,
        [&](const catalog::TimeStep& step) {
          time_ = step.time.ns;
          inferred_ = step.inferred;
        },
        is_due,
        [&](std::uint32_t position) {
          while (is_due()) windows.fire_due(position, changes);
        },
        [&](std::uint32_t i) { windows.arrive(rows, i, changes); });
  }

  void begin_steps(const WindowRows& rows) final { static_cast<Windows&>(*this).prepare(rows); }
  void arrive_range(const WindowRows& rows, std::uint32_t begin, std::uint32_t end, WindowChanges& changes) final {
    for (std::uint32_t i = begin; i < end; ++i) static_cast<Windows&>(*this).arrive(rows, i, changes);
  }

 protected:
  std::int64_t time_ = EventTime::min().ns;  // stream time, in advance()
  bool inferred_ = false;
};

}  // namespace varpulis::ops
