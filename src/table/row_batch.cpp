#include "table/row_batch.h"

namespace varpulis::table {

void RowBatch::add(const Table& table, std::uint32_t id, const Row& row) {
  const auto [known, is_new] = shape_of_layout_.try_emplace(row.layout, static_cast<std::uint32_t>(shapes_.size()));
  if (is_new) {
    data::Shape& shape = shapes_.emplace_back();
    for (const std::string& name : table.layout(row).names) {
      const auto [column, is_added] = column_of_name_.try_emplace(name, static_cast<std::uint32_t>(names_.size()));
      shape.push_back(column->second);
      if (!is_added) continue;
      names_.push_back(name);
      columns_.emplace_back();
    }
  }
  const data::Shape& shape = shapes_[known->second];
  for (std::uint32_t field = 0; field < shape.size(); ++field)
    columns_[shape[field]].value(size(), table.value(id, row, field));
  shape_of_row_.push_back(known->second);
}

data::BatchPtr RowBatch::finish() {
  auto batch = std::make_shared<data::Batch>();
  batch->rows = static_cast<std::uint32_t>(size());
  for (data::ColumnBuilder& column : columns_) batch->columns.push_back(column.finish(size()));
  batch->schema = std::make_shared<const data::Schema>(std::move(names_));
  if (shapes_.size() > 1) {
    batch->shapes = std::move(shapes_);
    batch->shape_of_row = std::move(shape_of_row_);
  }
  *this = RowBatch();
  return batch;
}

}  // namespace varpulis::table
