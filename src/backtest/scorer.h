#pragma once
// Tells hits from false alerts.
#include <algorithm>
#include <array>
#include <map>
#include <vector>

#include "backtest/incidents.h"
#include "data/batch.h"
#include "data/key_table.h"

namespace varpulis::backtest {

/// The alerts of one variant, counted. Arrays go by half: the earlier, the later.
struct Tally {
  std::array<std::uint64_t, 2> alerts{}, hits{};
  std::vector<EventTime> first_hit;  // by incident; EventTime::max(): none. Empty before any hit

  Tally& operator+=(const Tally& other);
};

class Scorer {
 public:
  /// The incidents that the alerts of one key can hit.
  using Timeline = std::uint32_t;

  /// `incidents` outlive this.
  explicit Scorer(const Incidents& incidents);

  [[nodiscard]] const std::vector<std::string>& key_columns() const { return incidents_.columns; }
  /// Where the later half begins; set before the first alert.
  void set_split(EventTime split) { split_ = split; }
  [[nodiscard]] std::size_t half(EventTime time) const { return time < split_ ? 0 : 1; }

  /// Of each alert, by its fields; empty where incidents have no keys, and all alerts have timeline 0.
  [[nodiscard]] std::vector<Timeline> timelines(const data::Rows& alerts);
  /// Of alerts with these values in the key columns.
  [[nodiscard]] Timeline timeline(std::span<const data::Value> key);
  /// The incidents with a key that no alert had so far, nor any row that might have become one; ascending.
  [[nodiscard]] std::vector<std::uint32_t> unmet_incidents() const;

  /// Calls `use` with the number of each incident that an alert lies in. O(log incidents) where few overlap.
  template <typename Use>
  void for_each_incident(Timeline timeline, EventTime time, Use use) const {
    const std::vector<Entry>& entries = timelines_[timeline];
    for (auto at = std::ranges::upper_bound(entries, time, {}, &Entry::start); at != entries.begin();) {
      if ((--at)->reach < time) return;
      if (at->end >= time) use(at->incident);
    }
  }
  void add(Tally& tally, Timeline timeline, EventTime time, std::uint64_t count = 1) const {
    bool is_hit = false;
    for_each_incident(timeline, time, [&](std::uint32_t incident) {
      add_first_hit(tally, incident, time);
      is_hit = true;
    });
    tally.alerts[half(time)] += count;
    tally.hits[half(time)] += is_hit ? count : 0;
  }
  void add(Tally& tally, const data::Rows& alerts);
  void add_first_hit(Tally& tally, std::uint32_t incident, EventTime time) const {
    if (tally.first_hit.empty()) tally.first_hit.assign(incidents_.all.size(), EventTime::max());
    tally.first_hit[incident] = std::min(tally.first_hit[incident], time);
  }

 private:
  struct Entry {
    EventTime start, end;
    EventTime reach;  // the latest end up to here
    std::uint32_t incident = 0;
  };
  using Key = std::vector<std::optional<std::string>>;
  [[nodiscard]] Timeline add_timeline(const std::vector<std::uint32_t>& incidents);

  const Incidents& incidents_;
  EventTime split_;
  std::map<Key, std::vector<std::uint32_t>> by_key_;  // incidents
  std::vector<std::vector<bool>> forms_;              // which columns the keys of incidents name
  std::vector<std::vector<Entry>> timelines_;         // each by start
  std::map<std::vector<Key>, Timeline> known_;        // by the keys of incidents that are in it
  data::KeyTable keys_;                               // of alerts
  std::vector<Timeline> timeline_of_key_;
};

}  // namespace varpulis::backtest
