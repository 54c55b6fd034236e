#pragma once
#include <array>
#include <functional>
#include <span>

#include "data/buffer.h"
#include "pattern/combinations/candidate_log.h"
#include "pattern/matching.h"

namespace varpulis::pattern {

/// All combinations of three steps of one event each, without keys and comparisons, for a whole epoch whose events are
/// in order of time. The events of the first two steps are written into arrays, without a branch, and time is looked
/// at only where an event completes something. Nothing is kept beyond the epoch: Enumerator::take_triples() does that.
class Triples {
 public:
  /// Told before the matches that an event completes.
  using BeforeMatches = std::function<void(std::uint32_t event)>;

  /// The program outlives it.
  explicit Triples(const Program& program);

  /// Reads the candidates that the first two steps have, and so many events. False: an event fits several steps, or
  /// could complete more matches than Events::matches_max.
  [[nodiscard]] bool read(std::span<const CandidateLog> logs, const Events& events, std::uint32_t size);
  /// Passes the matches on, in the order of RangeSearch.
  void tell(const Events& events, Matches& matches, const BeforeMatches& before);

  // Of what was read.
  /// Events that fit a step.
  [[nodiscard]] std::uint64_t fitting() const { return fitting_; }
  /// Candidates at a time.
  [[nodiscard]] std::uint64_t most() const { return most_; }
  /// The time of the last event of the first step whose deadline the epoch has passed.
  [[nodiscard]] std::optional<std::int64_t> last_expired() const;

 private:
  struct First {
    std::int64_t time = 0;
    std::uint32_t row = none;
    std::uint32_t behind = 0;  // the first of the second step's events that came later
  };
  /// An event of the last step, and what it can be combined with.
  struct End {
    std::uint32_t event = 0;
    std::uint32_t first_begin = 0, first_end = 0;
    std::uint32_t second_end = 0;
  };
  void read_logs(std::span<const CandidateLog> logs, std::uint32_t size);
  [[nodiscard]] std::size_t combine(const End& end);

  const Program& program_;
  std::array<std::uint32_t, 3> steps_{};  // in the order of the sequence
  data::Buffer<First> firsts_;
  data::Buffer<std::uint32_t> seconds_;  // rows
  data::Buffer<End> ends_;
  std::uint32_t expired_ = 0;  // of firsts_
  std::uint64_t fitting_ = 0, most_ = 0;
  // The matches of one event.
  std::array<data::Buffer<std::uint32_t>, 2> rows_;
  data::Buffer<std::int64_t> first_times_;
};

}  // namespace varpulis::pattern
