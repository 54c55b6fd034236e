#pragma once
// Records on their way from all threads to the network thread.
#include <algorithm>
#include <cstddef>
#include <vector>

#include "base/mutex.h"
#include "telemetry/record.h"

namespace varpulis::telemetry {

/// About how much memory it takes.
[[nodiscard]] std::size_t bytes_of(const SpanRecord& span);
[[nodiscard]] std::size_t bytes_of(const LogRecord& line);

template <typename Record>
class WaitingRecords {
 public:
  static constexpr std::size_t records_max = 8'192, bytes_max = std::size_t{8} << 20U;

  struct Added {
    bool is_kept = false;   // else there is no room
    std::size_t count = 0;  // that wait now
  };
  /// Any thread.
  Added add(Record&& record) {
    const std::size_t bytes = bytes_of(record);
    const MutexLock lock(mutex_);
    if (records_.size() >= records_max || bytes_ + bytes > bytes_max) return {.is_kept = false, .count = records_.size()};
    records_.push_back(std::move(record));
    bytes_ += bytes;
    return {.is_kept = true, .count = records_.size()};
  }
  /// The oldest ones.
  [[nodiscard]] std::vector<Record> take(std::size_t count_max) {
    const MutexLock lock(mutex_);
    const auto end = records_.begin() + static_cast<std::ptrdiff_t>(std::min(count_max, records_.size()));
    std::vector<Record> taken(std::make_move_iterator(records_.begin()), std::make_move_iterator(end));
    records_.erase(records_.begin(), end);
    for (const Record& record : taken) bytes_ -= bytes_of(record);
    return taken;
  }
  [[nodiscard]] std::size_t count() {
    const MutexLock lock(mutex_);
    return records_.size();
  }

 private:
  Mutex mutex_;
  std::vector<Record> records_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
};

}  // namespace varpulis::telemetry
