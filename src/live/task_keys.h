#pragma once
// Which independent task owns an event. Stored state depends on this mapping, so it must never change.
#include <span>

#include "data/batch.h"
#include "plan/partitioning.h"

namespace varpulis::live {

class TaskKeys {
 public:
  TaskKeys(const plan::Plan& plan, std::uint32_t tasks);

  /// Empty: events of this type can go to any task. If all keys have the same fields, these apply to every type, so that
  /// a reload can begin to read another type without a change in routing.
  [[nodiscard]] std::span<const std::string> fields_of(std::string_view type) const;
  /// Whether every task needs the events of this type, for its copy of a table.
  [[nodiscard]] bool is_broadcast(std::string_view type) const;
  /// Sets the task of each row. False: their type has no key.
  [[nodiscard]] bool assign(const data::Rows& rows, data::Buffer<std::uint32_t>& tasks) const;
  /// Fails if a reload would separate keys from their state. `is_running`: events may be on their way to the tasks.
  [[nodiscard]] Result<void> check_successor(const TaskKeys& next, bool is_running) const;

 private:
  std::uint32_t tasks_;
  plan::Partitioning partitioning_;
  std::vector<std::string> stream_names_, common_fields_;
};

}  // namespace varpulis::live
