#pragma once
// The throughput and lag of one pipeline in the last hour. It is not stored.
#include <cstdint>
#include <optional>
#include <vector>

#include "base/time.h"

namespace varpulis::server {

class RateHistory {
 public:
  static constexpr std::int64_t interval = 10 * ns_per_s, retention = ns_per_hour;

  struct Lag {
    std::int64_t input = 0, sinks = 0;  // ns: the age of the oldest unread event, and of the oldest undelivered row
  };
  struct Sample {
    std::int64_t date = 0;
    std::uint64_t events = 0, results = 0;  // running counts
    Lag lag;
  };
  /// Lasts at least `interval`, unless it is the last one before a gap or the newest.
  struct Point {
    std::int64_t from = 0, until = 0;
    std::uint64_t events = 0, results = 0;
    Lag lag;  // the highest
  };

  /// Adds the increase since the previous sample.
  void observe(const Sample& sample);
  /// The next sample starts over: the counts of a pipeline that is not running may jump when it recovers.
  void interrupt() { last_.reset(); }
  [[nodiscard]] bool is_new() const { return points_.empty() && !last_; }
  /// The oldest first.
  [[nodiscard]] std::vector<Point> points(std::int64_t date) const;

 private:
  std::optional<Sample> last_;
  std::vector<Point> points_;
};

}  // namespace varpulis::server
