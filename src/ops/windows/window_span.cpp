#include "ops/windows/window_span.h"

#include <algorithm>
#include <numeric>

#include "data/column_builder.h"

namespace varpulis::ops {

data::ColumnPtr time_column(data::Buffer<std::int64_t> times) {
  auto column = std::make_shared<data::Column>();
  column->kind = data::ColumnKind::timestamp;
  column->rows = static_cast<std::uint32_t>(times.size());
  column->words.resize(times.size());
  std::ranges::transform(times, column->words.begin(), [](std::int64_t time) { return static_cast<std::uint64_t>(time); });
  return column;
}

namespace {

/// By shape: whether it lists the column. The span that an earlier window added is in no shape.
std::vector<bool> listed_in_shapes(const data::Batch& batch, std::size_t c) {
  std::vector<bool> listed;
  listed.reserve(batch.shapes.size());
  for (const data::Shape& shape : batch.shapes) listed.push_back(std::ranges::find(shape, c) != shape.end());
  return listed;
}

/// Rows without the field have the time in its place, in a column that is not in their order of fields.
void fill(data::Batch& batch, std::size_t c, const data::Column& times) {
  const data::ColumnPtr own = batch.columns[c];
  const std::vector<bool> listed = listed_in_shapes(batch, c);
  if (own->all_present() && std::ranges::find(listed, false) == listed.end()) return;
  const auto shapes = static_cast<std::uint32_t>(batch.shapes.size());
  for (std::uint32_t s = 0; s < shapes; ++s) {
    data::Shape without = batch.shapes[s];
    std::erase(without, c);
    batch.shapes.push_back(std::move(without));
  }
  if (batch.shape_of_row.empty()) batch.shape_of_row.resize(batch.rows, 0);
  data::ColumnBuilder filled;
  for (std::uint32_t row = 0; row < batch.rows; ++row) {
    const bool has_field = listed[batch.shape_of_row[row]] && !own->is_missing(row);
    if (!has_field) batch.shape_of_row[row] += shapes;
    filled.value(row, has_field ? own->value(row) : times.value(row));
  }
  batch.columns[c] = filled.finish(batch.rows);
}

}  // namespace

data::BatchPtr with_window_span(data::BatchPtr events, const WindowSpan& span) {
  auto batch = std::make_shared<data::Batch>(*events);
  if (batch->shapes.empty()) {
    data::Shape& all = batch->shapes.emplace_back(batch->columns.size());
    std::iota(all.begin(), all.end(), 0U);
  }
  std::vector<std::string> names = batch->schema->names();
  for (const auto& [name, column] : {std::pair{window_span_names[0], span.start}, std::pair{window_span_names[1], span.end}}) {
    const std::size_t own = events->schema->find(name);
    if (own == data::Schema::npos) {
      names.emplace_back(name);
      batch->columns.push_back(column);
    } else {
      fill(*batch, own, *column);
    }
  }
  batch->schema = std::make_shared<const data::Schema>(std::move(names));
  return batch;
}

WindowSpan window_span_of(const data::Batch& events, const std::uint32_t* rows, std::size_t count) {
  const data::Column* const start = events.find(window_span_names[0]);
  const data::Column* const end = events.find(window_span_names[1]);
  if (start == nullptr || end == nullptr) return {};
  return {.start = gather(*start, rows, count), .end = gather(*end, rows, count)};
}

}  // namespace varpulis::ops
