#pragma once
#include <cstdint>
#include <span>

#include "base/result.h"
#include "data/deadline_queue.h"
#include "pattern/saved_runs.h"

namespace varpulis::pattern {

/// Matches one program an epoch at a time. Nothing comes of a run but a match, and those of an epoch come together, as arrays.
class EpochMatching {
 public:
  EpochMatching() = default;
  EpochMatching(const EpochMatching&) = delete;
  EpochMatching& operator=(const EpochMatching&) = delete;
  virtual ~EpochMatching() = default;

  /// The next deadline of a run; it has passed when stream time is greater. Null: there is none.
  [[nodiscard]] virtual const data::DeadlineQueue::Entry* next_expiry() = 0;
  /// That run is given up.
  virtual void expire() = 0;
  /// Candidates that came behind the deadline at which what they could have continued had gone.
  [[nodiscard]] virtual std::uint64_t take_out_of_order() = 0;
  /// Runs that the bound has ended, since the last call.
  [[nodiscard]] virtual std::uint64_t take_timed_out() = 0;

  /// Behind the last event: the rows of the epoch that open runs hold, for their copies' names to take their place.
  [[nodiscard]] virtual std::span<std::uint32_t> rows_to_keep() = 0;
  /// Behind that: kept rows that no run holds any more.
  [[nodiscard]] virtual std::span<const std::uint32_t> rows_to_forget() const = 0;
  /// Takes the names in rows_to_keep() over; forgets matches and events.
  virtual void end_epoch() = 0;

  /// Open runs.
  [[nodiscard]] virtual std::uint32_t size() const = 0;
  /// The same, at a time.
  [[nodiscard]] virtual std::uint64_t most() const = 0;
  /// Partitions that have some.
  [[nodiscard]] virtual std::size_t partitions() const = 0;
  /// Resident memory, in constant time.
  [[nodiscard]] virtual std::uint64_t bytes() const = 0;
  /// As of a Matcher with the same runs.
  [[nodiscard]] virtual std::uint64_t needed_bytes() const = 0;
  /// Gives the oldest run up; false: there is none. O(log n), amortised.
  virtual bool evict() = 0;
  /// All of them, at the end of input, with the rows that they hold.
  virtual void clear() = 0;

  /// Between epochs. The rows that runs hold are saved apart, numbered in the order in which save() comes to them.
  virtual void save(state::SnapshotWriter& to) const = 0;
  /// Fills an empty one with runs that any matcher has saved. Each row that it keeps is its own.
  [[nodiscard]] virtual Result<void> load(state::SnapshotReader& from, SavedEvents& events) = 0;
};

}  // namespace varpulis::pattern
