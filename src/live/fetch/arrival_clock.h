#pragma once
#include <algorithm>
#include <cstdint>

namespace varpulis::live {

/// The times at which records came: those of the calendar, but never earlier than the one before. When the calendar is set back, they go on by
/// the monotonic clock.
class ArrivalClock {
 public:
  explicit ArrivalClock(std::int64_t last = INT64_MIN) : last_(last) {}
  /// `now` as Clock has it.
  [[nodiscard]] std::int64_t at(std::int64_t date, std::int64_t now) {
    if (date < last_) date = last_ + std::max<std::int64_t>(now - last_now_, 0);
    last_now_ = now;
    return last_ = date;
  }
  /// What came before this run began is older.
  void go_on_from(std::int64_t last, std::int64_t now) {
    if (last <= last_) return;
    last_ = last;
    last_now_ = now;
  }

 private:
  std::int64_t last_ = INT64_MIN, last_now_ = 0;
};

}  // namespace varpulis::live
