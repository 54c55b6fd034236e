#pragma once
// Reduces what concerns the whole epoch to what each task can observe, so that the total work does not grow with the
// number of tasks. All results are by task.
#include <span>
#include <vector>

#include "runtime/input_rows.h"

namespace varpulis::runtime {

class EpochShares {
 public:
  EpochShares() = default;
  /// `raw`: the result of divide_rows().
  EpochShares(const std::vector<std::vector<data::Rows>>& raw, std::uint32_t positions);

  /// Those of a task's events, ascending.
  [[nodiscard]] const data::Buffer<std::uint32_t>& positions(std::size_t task) const { return positions_[task]; }
  /// The smallest timestamp of a task's events; EventTime::max(): it has none.
  [[nodiscard]] EventTime oldest(std::size_t task) const { return oldest_[task]; }

  /// Sends each row to the task of the event at its position.
  [[nodiscard]] std::vector<Produced> divide(const Produced& produced) const;
  /// Of the steps before `first_deadline[task]`, keeps only the last one before each event of the task.
  [[nodiscard]] std::vector<std::vector<catalog::TimeStep>> thin(catalog::TimeSteps steps,
                                                                 std::span<const EventTime> first_deadline) const;
  /// Replaces the rows that other tasks have published between two events of a task by the latest of them.
  [[nodiscard]] std::vector<data::Rows> latest_foreign(std::span<const data::Rows> published) const;

 private:
  static constexpr std::uint32_t no_task = UINT32_MAX;

  data::Buffer<std::uint32_t> task_of_;  // by position
  std::vector<data::Buffer<std::uint32_t>> positions_;
  std::vector<EventTime> oldest_;
};

}  // namespace varpulis::runtime
