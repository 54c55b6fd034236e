#pragma once
#include "ops/correlations/event_buffer.h"
#include "ops/correlations/evidence.h"

namespace varpulis::ops::correlations {

/// Events of one group that are close in time. A wrong timestamp starts another timeline, and so expires nothing.
/// With Settings::at_end, a timeline is one timespan.
struct Timeline {
  explicit Timeline(const Settings& settings) : events(settings) {}

  EventBuffer events;
  Evidence evidence;
  std::set<std::int64_t> satisfied;  // the times at which the condition held
  data::Value kept;                  // of the last row
  std::uint64_t last_root = 0;
  bool is_inherited = false;  // from an earlier release, which did not store `satisfied`
  bool is_open = false;       // its timespan is undecided
  std::int64_t due = 0;       // the InputClock::elapsed() at which that ends

  // Maintained by TimelineTable.
  std::int64_t anchor = 0;         // the latest time; with Settings::at_end, the end of the timespan
  std::uint64_t id = 0, used = 0;  // the serials of the first and the last row
  std::int64_t usual_time = 0;     // of the rows of all groups, at the last row
  std::uint64_t counted_bytes = 0;
  std::uint32_t group = 0;

  void absorb(const Timeline& other);
  void erase_before(std::int64_t time);
  [[nodiscard]] bool was_satisfied_near(std::int64_t time, std::uint64_t distance) const;
  /// Depends only on the content, so evictions are the same after a restart.
  [[nodiscard]] std::uint64_t bytes() const;
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);
};

}  // namespace varpulis::ops::correlations
