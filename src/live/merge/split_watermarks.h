#pragma once
// The merge cannot order a split that is caught up, because its next event is unknown. If that split is active, the
// watermarks wait for it instead. Like the merge, this reads no clock.
#include <map>
#include <set>

#include "data/watermark_limits.h"
#include "live/wait_list.h"
#include "plan/plan.h"
#include "state/snapshot.h"

namespace varpulis::live {

/// An active split *holds* the watermarks of its event types at its latest time, from when it runs empty until the merge
/// orders it again.
class SplitWatermarks {
 public:
  /// A split that has delivered nothing for this long is no longer active.
  static constexpr std::int64_t active_for = ns_per_s;
  /// A split that is further behind has a broken clock or replays old data. Waiting for it could stop all results.
  static constexpr std::int64_t skew_max = ns_per_day;

  struct Split {
    SplitKey key;
    std::set<std::string> types = {};  // that the `.from` clauses of its topics declare
    std::int64_t last_arrival = 0;
    std::int64_t reached = INT64_MIN;  // the latest time of its released events
    std::optional<std::int64_t> held_at = std::nullopt;
    bool is_active = true;
    std::size_t batches = 0;                                // in the merge
    std::vector<std::size_t> limited_types = {};            // indices into types_
    std::optional<std::int64_t> lags_since = std::nullopt;  // an arrival time; INT64_MAX: it was reported
    data::WatermarkLimits forwarded = {};  // of a reader's route: the limits of that reader's own splits

    /// A reader lifts its limits itself, so they expire only after it has failed.
    [[nodiscard]] std::int64_t active_until() const { return last_arrival + (forwarded.empty() ? 1 : 5) * active_for; }
    void deactivate();
  };

  void configure(const plan::Plan& plan);
  /// Whether any rule has a watermark.
  [[nodiscard]] bool is_enabled() const { return !types_.empty(); }

  /// A batch enters the merge. The result stays valid until remove_batch().
  [[nodiscard]] Split& add_batch(const SplitKey& key, std::int64_t arrival, std::span<const std::string> types);
  void note_released(Split& split, std::span<const std::int64_t> times);
  /// Precedes the release of a batch's last event, which has this time. A repeated call changes nothing.
  void end_batch(Split& split, std::int64_t time);
  void remove_batch(Split& split);
  /// A reader has sent its limits over this route. True: limits() have changed.
  bool forward(const std::string& route, std::int64_t arrival, data::WatermarkLimits limits);

  /// The arrival time from which an active split of the connector may have become inactive. None: it has no such split.
  [[nodiscard]] std::optional<std::int64_t> inactive_from(std::string_view connector) const;
  /// The connector had delivered all messages that it had at this arrival time, except those of awaited splits.
  void note_checked(std::string_view connector, std::int64_t time, const WaitList& awaited);
  void clear_holds();

  [[nodiscard]] const data::WatermarkLimits& limits() const { return limits_; }
  [[nodiscard]] bool empty() const { return splits_.empty(); }
  [[nodiscard]] std::vector<std::string> take_warnings() { return std::exchange(warnings_, {}); }

  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] bool load(state::SnapshotReader& from);
  /// After load(): a batch of this split was restored. Null: the split is unknown.
  [[nodiscard]] Split* restore_batch(const SplitKey& key);

 private:
  void find_limited_types(Split& split) const;
  void set_hold(Split& split, std::optional<std::int64_t> time);
  void update_limits();
  void report_lag(Split& split);

  std::vector<std::string> types_;                                       // that reach a watermark; sorted
  std::map<std::string, std::set<std::string>, std::less<>> any_split_;  // by connector: types that no topic selects
  std::map<SplitKey, Split> splits_;                                     // active, or with batches
  std::int64_t latest_ = INT64_MIN;                                      // of all released events
  data::WatermarkLimits limits_;
  std::vector<std::int64_t> least_;  // scratch space, by type
  std::vector<std::string> warnings_;
};

}  // namespace varpulis::live
