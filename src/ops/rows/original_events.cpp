#include "ops/rows/original_events.h"

#include <numeric>

#include "data/column_builder.h"

namespace varpulis::ops {

data::Value original_events(const data::Rows& rows, std::size_t i) {
  const data::Batch& batch = *rows.batch;
  const std::size_t column = batch.schema->find(catalog::original_events_column);
  bool is_hidden = column != data::Schema::npos && !batch.columns[column]->is_missing(rows.row(i));
  // An input field of that name must not replace its event.
  if (is_hidden)
    batch.for_each_field(rows.row(i), [&](std::size_t field) { is_hidden = is_hidden && field != column; });
  return is_hidden ? batch.columns[column]->value(rows.row(i)) : data::Value::map(data::row_as_map(batch, rows.row(i)));
}

data::BatchPtr with_original_events(const data::Batch& made, const data::Rows& from) {
  auto batch = std::make_shared<data::Batch>(made);
  if (batch->shapes.empty()) {
    data::Shape& visible = batch->shapes.emplace_back(made.columns.size());
    std::iota(visible.begin(), visible.end(), 0U);
  }
  data::ColumnBuilder originals;
  for (std::size_t i = 0; i < from.size(); ++i) originals.value(i, original_events(from, i));
  batch->columns.push_back(originals.finish(from.size()));
  std::vector<std::string> names = made.schema->names();
  names.emplace_back(catalog::original_events_column);
  batch->schema = std::make_shared<const data::Schema>(std::move(names));
  return batch;
}

}  // namespace varpulis::ops
