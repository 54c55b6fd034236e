#pragma once
#include "data/column_builder.h"
#include "ops/rowpatterns/match_reader.h"
#include "ops/rows/derived_rows.h"

namespace varpulis::ops::rowpatterns {

/// Collects the readings of a batch's output rows, then evaluates the measures by column.
class MatchRows {
 public:
  MatchRows(const Plan& plan, const RowStore& store, const Occasion& occasion, RootNumbers roots);

  /// `reader` has selected the match. `key` is needed only if matches are recorded.
  void add_match(const Partition& partition, MatchReader& reader, const data::Value& key);
  void add_unmatched(const Row& row) { add_row(row, false); }
  [[nodiscard]] std::size_t size() const { return is_matched_.size(); }
  /// Of the rows from the `first` on.
  [[nodiscard]] std::span<const std::uint64_t> roots(std::size_t first) const {
    return {keys_.root.data() + first, size() - first};
  }
  /// Call before the store ends its batch.
  void emit(catalog::OperatorContext& context, catalog::Emitter& out);

  void save(state::SnapshotWriter& to) const { roots_.save(to); }
  [[nodiscard]] Result<void> load(state::SnapshotReader& from) { return roots_.load(from); }

 private:
  /// One of the two is used.
  struct ReadingColumn {
    std::vector<std::uint32_t> stored_rows;
    data::ColumnBuilder values;
  };

  void add_row(const Row& row, bool is_matched);
  void add_readings(const Partition& partition, MatchReader& reader, std::uint32_t length);
  void record(std::span<const Row> shown, const Row& start, const data::Value& key);
  [[nodiscard]] std::vector<data::ColumnPtr> measures(const data::Rows& rows, catalog::OperatorContext& context);

  const Plan& plan_;
  const RowStore& store_;
  const Occasion& occasion_;
  RootNumbers roots_;
  data::SchemaPtr reading_names_, measure_names_;
  // By output row:
  data::Keys keys_;
  std::vector<bool> is_matched_;
  std::vector<std::uint32_t> events_;
  std::vector<std::pair<std::size_t, catalog::MatchRecord>> records_;
  // Without unmatched rows:
  std::uint32_t matched_ = 0;
  std::vector<ReadingColumn> readings_;  // as Plan::measured
};

}  // namespace varpulis::ops::rowpatterns
