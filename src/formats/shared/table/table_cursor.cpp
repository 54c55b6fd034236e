#include "formats/shared/table/table_cursor.h"

#include <algorithm>
#include <set>

#include "codec/utf8.h"
#include "formats/shared/table/arrow_values.h"

namespace varpulis::codec {
namespace {

bool has_utf8_names(const ArrowField& field) {
  return is_utf8(field.name) && std::ranges::all_of(field.children, has_utf8_names) &&
         std::ranges::all_of(field.dictionary, has_utf8_names);
}

}  // namespace

Result<TableInput> TableInput::of(std::shared_ptr<TableFile> file, const data::Map& partitions) {
  TableInput input{.file = std::move(file)};
  std::vector<std::string> names;
  std::set<std::string> seen;
  for (const ArrowField& column : input.file->columns()) {
    if (!has_utf8_names(column)) return corrupt_file("a column name is not UTF-8");
    names.push_back(column.name.empty() ? fmt::format("column_{}", names.size() + 1) : column.name);
    if (!seen.insert(names.back()).second)
      return Error(ErrorCode::invalid_data,
                   fmt::format("duplicate column `{}`. Hint: rename one column", names.back()));
  }
  for (const auto& [name, value] : partitions.entries()) {
    if (seen.contains(name)) continue;
    names.push_back(name);
    input.constants.push_back(value);
  }
  input.schema = data::Schema(std::move(names));
  return input;
}

const ArrowField* TableInput::field(std::size_t column) const {
  return column < file->columns().size() ? &file->columns()[column] : nullptr;
}

ColumnStatistics TableInput::statistics(std::size_t group, std::size_t column) const {
  if (field(column) != nullptr) return file->statistics(group, column);
  return {.min = constant(column), .max = constant(column), .may_have_nulls = constant(column).is_null()};
}

std::size_t TableBlock::bytes() const {
  std::size_t sum = 0;
  for (const data::ColumnPtr& column : columns) {
    if (column) sum += table_column_bytes(*column);
  }
  return sum;
}

TableCursor::TableCursor(const TableInput& input, const DecodeOptions& options, std::vector<std::size_t> selected,
                         std::uint64_t first_row, const TablePrefetch* prefetch)
    : input_(input),
      options_(options),
      selected_(std::move(selected)),
      row_(first_row),
      batches_(*input.file, options,
               std::vector<std::size_t>(selected_.begin(),
                                        std::ranges::lower_bound(selected_, input.file->columns().size())),
               prefetch) {
  leave_finished_groups();
}

void TableCursor::leave_group(std::uint64_t end) {
  ++group_;
  group_begin_ = batch_end_ = end;
  batch_ = {};
  importers_.clear();
  is_open_ = false;
  batches_.drop_before(group_);
}

void TableCursor::leave_finished_groups() {
  while (group_ < input_.file->group_count()) {
    const std::optional<std::uint64_t> rows = input_.file->group_rows(group_);
    if (!rows || group_begin_ + *rows > row_) return;
    leave_group(group_begin_ + *rows);
  }
}

void TableCursor::skip_group() {
  row_ = group_begin_ + *input_.file->group_rows(group_);
  leave_finished_groups();
}

Result<void> TableCursor::open_group() {
  VARPULIS_TRY(std::vector<ArrowField> fields, batches_.open(group_));
  is_open_ = true;
  for (ArrowField& field : fields) {
    has_nested_ = has_nested_ || !field.children.empty();
    importers_.emplace_back(std::move(field), options_);
  }
  return {};
}

Result<bool> TableCursor::find_batch() {
  while (row_ >= batch_end_) {
    if (group_ == input_.file->group_count()) return false;
    if (!is_open_) VARPULIS_CHECK(open_group());
    batch_ = {};
    VARPULIS_TRY(batch_, batches_.next());
    stream_bytes_ = batch_.stream_bytes;
    batch_begin_ = batch_end_;
    if (batch_.arrays) batch_end_ += static_cast<std::uint64_t>(batch_.arrays->length);
    else leave_group(batch_end_);
  }
  return true;
}

Result<TableBlock> TableCursor::next(std::size_t rows_max, ReadCounts& counts,
                                     const std::function<void(std::size_t)>& on_unfit) {
  constexpr std::size_t flat_block_rows = 1U << 16U;
  TableBlock block;
  VARPULIS_TRY(const bool has_rows, find_batch());
  if (!has_rows) return block;
  block.rows =
      std::min<std::uint64_t>({rows_max, batch_end_ - row_, has_nested_ ? nested_batch_rows : flat_block_rows});
  block.columns.resize(input_.schema.size());
  // The counts, errors and column kinds of a whole batch do not apply to a part of it.
  if (block.rows < batch_end_ - batch_begin_) batch_.imported.clear();
  const std::size_t begin = row_ - batch_begin_ + static_cast<std::size_t>(batch_.arrays->offset);
  for (std::size_t i = 0; i < importers_.size(); ++i) {
    const std::uint64_t unfit = counts.cells_unfit;
    if (i < batch_.imported.size()) {
      block.columns[selected_[i]] = std::move(batch_.imported[i].column);
      counts += batch_.imported[i].counts;
    } else {
      VARPULIS_TRY(block.columns[selected_[i]],
                   importers_[i].convert({*batch_.arrays->children[i], begin, block.rows, batch_.arrays}, counts));
    }
    if (counts.cells_unfit > unfit && on_unfit) on_unfit(selected_[i]);
  }
  for (const std::size_t column : std::span(selected_).subspan(importers_.size()))
    block.columns[column] = data::repeat(input_.constant(column), block.rows);
  row_ += block.rows;
  leave_finished_groups();
  return block;
}

}  // namespace varpulis::codec
