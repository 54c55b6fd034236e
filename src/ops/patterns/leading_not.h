#pragma once
#include <vector>

#include "data/deadline_queue.h"
#include "data/key_table.h"
#include "ops/patterns/stored_events.h"
#include "state/closed_ends.h"

namespace varpulis::ops {

/// `NOT A within d` before a pattern's first event: knows what has come of A, and takes the steps away from events that may not begin a match. As
/// many stretches of time are kept as there are keys with an A in the last d; single events only where they are compared with the first one.
class LeadingNot {
 public:
  /// Of step `silence`, which takes none (catalog::is_silence), before an alternative. `match` outlives it.
  LeadingNot(const MatchPlan& match, const catalog::PatternPart& alternative, std::uint32_t silence);

  /// One event, before the pattern takes it: the items that it may stand for. With the bit of the silence among them it
  /// opens no run.
  [[nodiscard]] std::uint64_t take(std::uint32_t event, MatchEvents& events);
  /// Events that came later than they happened, when it was no longer known what had come before them; they begin
  /// nothing.
  [[nodiscard]] std::uint64_t take_out_of_order() { return std::exchange(out_of_order_, 0); }
  /// Behind MatchEvents::end().
  void end_epoch(const MatchEvents& events);

  [[nodiscard]] catalog::StateUsage usage() const;
  /// The kept copies of events.
  void add_rows(pattern::RowNumbers& to) const;
  void save(state::SnapshotWriter& to, const pattern::RowNumbers& rows) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from, StoredEvents& events);
  /// The same of release 0.1; `rows` are the kept copies by their numbers in the snapshot.
  [[nodiscard]] Result<void> load_v1(state::SnapshotReader& from, std::span<const std::uint32_t> rows, MatchEvents& events);

 private:
  /// From an event of A to the time when it does not count any more; of several that overlap, unless single ones are kept.
  struct Stretch {
    std::int64_t from = 0, until = 0;
    std::uint64_t root = 0;
    std::uint32_t row = pattern::none;
  };
  struct Heard {
    std::uint64_t serial = 0;
    std::vector<Stretch> stretches;  // by the end of each
  };
  /// An A of the position at hand: it may be the very event that comes next under another name.
  struct Latest {
    std::uint32_t key = 0;
    Stretch stretch;
  };

  [[nodiscard]] bool find_key(std::uint32_t event, bool is_first, const MatchEvents& events);
  [[nodiscard]] bool is_silent(std::uint32_t event, MatchEvents& events);
  [[nodiscard]] bool is_broken(const Stretch& by, std::uint32_t event, MatchEvents& events);
  [[nodiscard]] std::uint32_t key_class() const { return data::key_class(data::KeyTable::hash(key_)); }
  void hear(std::uint32_t event, MatchEvents& events);
  void add(std::uint32_t key, const Stretch& stretch);
  void settle_position(std::uint64_t position);
  [[nodiscard]] std::vector<std::string> names_of_key() const;
  void restore(const Stretch& stretch, bool is_latest);
  void forget(MatchEvents& events);

  const MatchPlan& match_;
  std::uint32_t item_;             // of A
  std::int64_t within_;            // ns
  std::uint64_t openers_ = 0;      // steps that may take the first event, as bits
  bool takes_one_ = false;         // there is one, and it takes no other event: then it loses those that may not begin a match
  std::vector<pattern::Equality> equalities_;  // of A and the first event
  bool compares_ = false;          // there is more: each A is compared with the first event
  bool keeps_events_ = false;      // each A is known by itself
  data::KeyTable keys_;
  std::vector<Heard> heard_;  // by key
  data::DeadlineQueue ends_;
  std::uint64_t serial_ = 0, stretches_ = 0;
  state::ClosedEnds forgotten_;
  std::int64_t now_ = INT64_MIN;  // the greatest time of an event
  std::uint64_t position_ = UINT64_MAX;
  std::vector<Latest> latest_;
  std::uint64_t out_of_order_ = 0;
  std::vector<data::Value> key_, captured_;  // of the event at hand
};

}  // namespace varpulis::ops
