#pragma once
#include <list>

#include "data/key_table.h"
#include "ops/correlations/open_timespans.h"

namespace varpulis::ops::correlations {

/// The timelines of all groups, in order of use. No single timestamp expires another group's state.
class TimelineTable {
 public:
  explicit TimelineTable(const Settings& settings) : settings_(settings) {}

  /// The timeline for a row. Call add() next.
  [[nodiscard]] Timeline& find(const Observation& row);
  /// None: the event has already been counted for another rule.
  std::optional<Stamp> add(Timeline& timeline, const Observation& row);
  /// Call after any change of a timeline's size.
  void recount(Timeline& timeline);
  [[nodiscard]] const Timeline* previous(const Timeline& timeline) const;
  [[nodiscard]] bool is_latest(const Timeline& timeline) const;
  [[nodiscard]] const data::Value& key(const Timeline& timeline) const { return keys_.key(timeline.group)[0]; }
  [[nodiscard]] OpenTimespans& open() { return open_; }

  /// Removes a few timelines that no recent row was close to. Returns their number.
  [[nodiscard]] std::uint64_t expire();
  /// Frees some memory, beginning with evidence. True: a result may be lost. Requires bytes() > 0.
  [[nodiscard]] bool evict(catalog::Effects& effects);

  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  [[nodiscard]] catalog::StateUsage usage() const { return {.keys = keys_.size(), .rows = rows_, .bytes = bytes_}; }
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  using Handle = std::list<Timeline>::iterator;
  using Group = std::map<Stamp, Handle>;  // by anchor and id

  [[nodiscard]] std::uint32_t group_of(const data::Value& key);
  [[nodiscard]] Handle merge_in_reach(Group& group, std::int64_t time);
  [[nodiscard]] Handle timespan_at(Group& group, std::int64_t time);
  void move_anchor(Timeline& timeline, std::int64_t anchor);
  void erase(Handle timeline);
  void sample(std::int64_t time);
  [[nodiscard]] bool is_idle(const Timeline& timeline) const;
  [[nodiscard]] bool is_in_reach(const Timeline& timeline) const;
  [[nodiscard]] Result<void> load_timeline(state::SnapshotReader& from);

  const Settings& settings_;
  data::KeyTable keys_{1};
  std::vector<Group> groups_;
  std::list<Timeline> timelines_;
  std::map<std::uint64_t, Timeline*> with_evidence_;  // by Timeline::used
  OpenTimespans open_;
  std::vector<std::int64_t> sample_, next_sample_;  // times of consecutive rows; the first is complete and sorted
  std::uint64_t serial_ = 0, rows_ = 0, bytes_ = 0;
};

}  // namespace varpulis::ops::correlations
