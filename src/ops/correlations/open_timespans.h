#pragma once
#include "ops/correlations/timeline.h"

namespace varpulis::ops::correlations {

/// The undecided timespans. One ends when its length has elapsed, which protects a group whose clock is behind, and
/// the input has passed its end, which protects the other groups from that clock.
class OpenTimespans {
 public:
  /// The timeline's `anchor` and `due` must not change until it is removed.
  void add(Timeline& timeline);
  void remove(const Timeline& timeline);
  /// The first one that has ended, or null.
  [[nodiscard]] Timeline* ended(std::int64_t elapsed, std::int64_t time);
  /// The idle time, in ns, before which none ends.
  [[nodiscard]] std::uint64_t wait(std::int64_t elapsed, std::int64_t time);
  [[nodiscard]] std::int64_t first_end() const { return by_end_.empty() ? INT64_MAX : by_end_.begin()->time; }
  [[nodiscard]] std::size_t size() const { return by_end_.size(); }

 private:
  void collect(std::int64_t elapsed);

  std::set<Stamp> by_end_;
  std::map<Stamp, Timeline*> running_;  // by `due`
  std::map<Stamp, Timeline*> elapsed_;  // by end
};

}  // namespace varpulis::ops::correlations
