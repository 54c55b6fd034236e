#pragma once
#include <map>
#include <set>
#include <unordered_map>
#include <vector>

#include "data/batch.h"
#include "state/snapshot.h"

namespace varpulis::live {

/// Where the history of one event type ends: its latest time, and the multiset of events that have this time.
class HistoryEnd {
 public:
  void add(const data::Rows& history);
  /// Whether the history covers the i-th live row: it is earlier, or has the same time as an event that agrees with
  /// it in the fields that both inputs have. Each such event covers only one live row.
  [[nodiscard]] bool covers(const data::Rows& live, std::size_t i);

  [[nodiscard]] EventTime time() const { return time_; }
  /// Approximate memory use.
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  /// Hashes of a field's name, and of its name and value. An event's fields are sorted.
  using Fields = std::vector<std::pair<std::uint64_t, std::uint64_t>>;
  using Names = std::vector<std::uint64_t>;
  using Index = std::unordered_map<std::uint64_t, std::vector<std::size_t>>;  // into ties_, best match last
  struct Tie {
    Fields fields;
    bool is_matched = false;
  };

  [[nodiscard]] static Fields fields_of(const data::Rows& rows, std::size_t i);
  [[nodiscard]] static std::uint64_t digest(const Fields& fields, const Names& compared);
  [[nodiscard]] Index& index_by(const Names& compared);
  void add(Tie tie);

  EventTime time_ = EventTime::min();
  std::vector<Tie> ties_;
  std::set<std::uint64_t> names_;
  std::map<Names, Index> indexes_;  // a cache
  std::uint64_t bytes_ = 0;
};

}  // namespace varpulis::live
