#pragma once
#include "ops/correlations/measured_range.h"

namespace varpulis::ops::correlations {

/// The original events of one result.
struct Excerpt {
  struct Event {
    std::uint64_t position = 0;
    std::int64_t time = 0;
    std::uint64_t input = 0;
    data::Value fields;  // a map
  };
  std::vector<Event> events;   // in input order
  std::uint64_t left_out = 0;  // in a chain, a lower bound

  /// For catalog::original_events_column: `left_out`, then the position, time and fields of each event.
  [[nodiscard]] data::Value packed() const;
  [[nodiscard]] static Excerpt of(const Observation& row);
};

/// The latest original events of a timeline. A frequent rule does not displace the events of a rare one.
class Evidence {
 public:
  static constexpr std::size_t events_max = 100;

  void add(const Observation& row, Stamp stamp, const Settings& settings);
  void absorb(const Evidence& other);
  void erase_before(std::int64_t time);
  void clear();
  /// The events behind the `rows` rows in (after, last].
  [[nodiscard]] Excerpt excerpt(Stamp after, Stamp last, std::uint64_t rows) const;

  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  struct Item {
    Excerpt::Event event;
    Stamp stamp;                 // of the latest row that stems from the event
    std::uint64_t left_out = 0;  // of that row
    std::uint64_t rule = 0;
  };
  void insert(Item item);
  void evict(std::int64_t needed_from);

  std::vector<Item> items_;  // by position, then by rule
  std::uint64_t bytes_ = 0;
  std::int64_t evicted_until_ = INT64_MIN;
};

}  // namespace varpulis::ops::correlations
