#pragma once
// Tells each independent task how far the events for other tasks have advanced time (plan/time_marks.h).
#include <functional>
#include <memory>

#include "plan/plan.h"

namespace varpulis::live {

/// Converts a time record of route_records.h to an element of a request, where it does not count as an event.
[[nodiscard]] std::string request_mark(std::string_view record);
/// The element of a request that reports an event of another task.
[[nodiscard]] std::string request_mark(std::string_view type, EventTime time);
[[nodiscard]] inline bool is_request_mark(std::string_view element) { return element.starts_with("\x1fT"); }

/// A value. It needs no checkpoint, because a repeated mark has no effect.
class PeerMarks {
 public:
  /// Takes one time record of route_records.h, with its line feed.
  using Send = std::function<void(std::uint32_t task, std::string_view record)>;

  PeerMarks(const plan::Plan& plan, std::uint32_t tasks);

  /// All types that the plan does not read share one index.
  [[nodiscard]] std::size_t index_of(std::string_view type) const;
  /// Call this before an event goes to its task, unless it is an outlier.
  void observe(std::size_t type, EventTime time, std::uint32_t task, const Send& send);
  /// Sends the marks that the task lacks, in time order.
  void flush(std::uint32_t task, const Send& send);
  /// The task may have missed its marks, so the next flush() repeats them.
  void forget(std::uint32_t task);
  /// Adopts the progress of a copy.
  void merge(const PeerMarks& other);
  /// Later times came from a wrong clock, and must not suppress further marks.
  void retract_after(EventTime limit);

 private:
  void flush_all(const Send& send);

  std::shared_ptr<const std::vector<std::string>> types_;  // sorted; the first is empty and stands for unread types
  std::uint32_t tasks_;
  std::int64_t interval_;
  bool can_seem_idle_ = false;                  // one type can advance the engine clock without a stream's time
  std::vector<EventTime> reached_, announced_;  // by type; the latter is known to all tasks
  std::vector<EventTime> known_;                // by task, then type
};

}  // namespace varpulis::live
