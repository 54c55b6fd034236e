#pragma once
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "data/batch.h"
#include "data/column_builder.h"
#include "table/table.h"

namespace varpulis::table {

/// Copies rows of one table into a column batch, in which each keeps its order of fields.
class RowBatch {
 public:
  /// `row` exists. The table must not be settled until finish().
  void add(const Table& table, std::uint32_t id, const Row& row);
  [[nodiscard]] std::size_t size() const { return shape_of_row_.size(); }
  /// The builder is empty afterwards.
  [[nodiscard]] data::BatchPtr finish();

 private:
  std::vector<std::string> names_;
  std::map<std::string, std::uint32_t, std::less<>> column_of_name_;
  std::deque<data::ColumnBuilder> columns_;
  std::vector<data::Shape> shapes_;
  std::map<std::uint32_t, std::uint32_t> shape_of_layout_;
  data::Buffer<std::uint32_t> shape_of_row_;
};

}  // namespace varpulis::table
