#pragma once
#include "formats/shared/time/own_time.h"

namespace varpulis::codec {

/// The first records from one that leaves open how the times of the input are written. The first date with a number above 12 tells which
/// number is the day; numbers of eight digits are days when there are no other numbers.
class TimeSample {
 public:
  static constexpr std::size_t records_max = 1000;
  static constexpr std::size_t bytes_max = 16u << 20;

  void add(const OwnTime& own);
  /// Settles the times of the input, and ends the wait for it. What had to be assumed is told.
  void judge(Faults& faults) const;

 private:
  std::size_t timed_ = 0, days_ = 0;  // records
  std::optional<EventTime> first_;    // of those that have a time
  std::string open_date_;             // the first one
  bool has_meridiem_ = false;
  DateOrder order_ = DateOrder::unknown;
};

/// Whether the text is a date like 3/2/2026.
[[nodiscard]] bool has_open_order(std::string_view text);
/// Whether the text is a number like 20260302.
[[nodiscard]] bool is_day(std::string_view text);

}  // namespace varpulis::codec
