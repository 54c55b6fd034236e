#pragma once
#include <vector>

#include "catalog/operator.h"
#include "data/kept_events.h"
#include "data/merge_rows.h"

namespace varpulis::ops {

/// The rows that a reordering operator passes on in one call: stored ones, and those that have just arrived.
class ReleasedRows {
 public:
  static constexpr std::uint32_t arriving = 0x80000000;
  /// Arrivals are numbered by position, so that the numbers of different shards can be compared.
  static constexpr std::uint64_t arrivals_per_position = 65'536;

  struct Row {
    std::uint32_t row;  // its id in the store, or its index in the arriving rows | `arriving`
    std::uint32_t position;
    std::int64_t deadline;
    bool inferred;
    bool continues_list = false;  // it is in the list of the row before it
  };

  void clear() { rows_.clear(); }
  void reserve(std::size_t count) { rows_.reserve(count); }
  void push_back(const Row& row) { rows_.push_back(row); }
  [[nodiscard]] std::size_t size() const { return rows_.size(); }
  [[nodiscard]] bool empty() const { return rows_.empty(); }

  /// The rows as one batch, in new lists; the stored ones leave the store. Requires !empty().
  [[nodiscard]] data::Rows gather(data::KeptEvents& store, const data::Rows& rows, catalog::OperatorContext& context);

 private:
  std::vector<Row> rows_;
  std::vector<std::uint32_t> stored_;  // ids of those that come from the store
  std::vector<data::RowReference> order_;
};

}  // namespace varpulis::ops
