#include "formats/shared/table/spilling_cursor.h"

#include <algorithm>
#include <set>

#include "base/assert.h"
#include "formats/shared/table/packed_column.h"

namespace varpulis::codec {

SpillingCursor::SpillingCursor(const TableInput& input, const DecodeOptions& options, std::vector<std::size_t> selected,
                               std::uint64_t first_row, TableBudget* budget, const TablePrefetch& prefetch)
    : input_(input),
      options_(options),
      prefetch_(prefetch),
      cursor_(std::make_unique<TableCursor>(input, options, std::move(selected), first_row, &prefetch)),
      budget_(budget) {}

void SpillingCursor::charge(std::uint64_t bytes) {
  if (budget_ != nullptr) budget_->open_bytes = budget_->open_bytes - charged_ + bytes;
  charged_ = bytes;
}

std::size_t SpillingCursor::piece_bytes() const {
  constexpr std::size_t piece_bytes_min = 4U << 10U, piece_bytes_max = 256U << 10U;
  return std::clamp(TableBudget::pieces_bytes_max / budget_->files, piece_bytes_min, piece_bytes_max);
}

void SpillingCursor::skip_group() {
  if (spill_.rows == 0) cursor_->skip_group();
  spill_ = {};
  charge(0);
}

Result<TableBlock> SpillingCursor::next(std::size_t rows_max, ReadCounts& counts,
                                        const std::function<void(std::size_t)>& on_unfit) {
  if (spill_.rows > 0) return read_piece();
  charge(0);
  spill_.group = cursor_->group();
  VARPULIS_TRY(TableBlock block, cursor_->next(rows_max, counts, on_unfit));
  if (budget_ == nullptr || block.rows == 0) return block;
  const std::uint64_t of_stream = cursor_->stream_bytes(), of_block = block.bytes();
  if (can_spill_ && budget_->open_bytes > TableBudget::open_bytes_max && of_stream > 0 &&
      of_stream + of_block > piece_bytes()) {
    const std::uint64_t next_row = cursor_->row();
    if (spill(block, counts, on_unfit).ok()) return read_piece();
    // Without disk space the memory may still suffice. A fault of the table is found again at its row.
    can_spill_ = false;
    spill_ = {};
    cursor_ = std::make_unique<TableCursor>(input_, options_, selected(), next_row, &prefetch_);
  }
  charge(of_stream + of_block);
  row_bytes_ = of_block / block.rows;
  return block;
}

Result<void> SpillingCursor::spill(TableBlock block, ReadCounts& counts,
                                   const std::function<void(std::size_t)>& on_unfit) {
  constexpr std::uint64_t spill_file_bytes = 1U << 30U;  // then another begins, so that this one can be freed
  constexpr std::size_t spilled_block_rows = 8192;
  spill_.file = budget_->spill_file.lock();
  if (!spill_.file || spill_.file->size() > spill_file_bytes) {
    VARPULIS_TRY(spill_.file, TemporaryFile::create(budget_->temporary_directory));
    budget_->spill_file = spill_.file;
  }
  ReadCounts added;
  std::set<std::size_t> unfit;
  const auto add_unfit = [&unfit](std::size_t column) { unfit.insert(column); };
  while (block.rows > 0) {
    VARPULIS_CHECK(write_pieces(block));
    if (cursor_->group() != spill_.group) break;
    VARPULIS_TRY(block, cursor_->next(spilled_block_rows, added, add_unfit));
  }
  counts += added;
  for (const std::size_t column : unfit) on_unfit(column);
  return {};
}

Result<void> SpillingCursor::write_pieces(const TableBlock& block) {
  const std::size_t piece_rows = block.rows / (block.bytes() / piece_bytes() + 1) + 1;
  std::string bytes;
  for (std::size_t begin = 0; begin < block.rows; begin += piece_rows) {
    const std::size_t rows = std::min(piece_rows, block.rows - begin);
    bytes.clear();
    for (const std::size_t column : selected()) pack_column(bytes, *block.columns[column], begin, rows);
    spill_.pieces.push_back({.offset = spill_.file->size(), .bytes = bytes.size(), .rows = rows});
    spill_.rows += rows;
    VARPULIS_CHECK(spill_.file->append(bytes));
  }
  return {};
}

Result<TableBlock> SpillingCursor::read_piece() {
  const Piece piece = spill_.pieces[spill_.next++];
  data::Buffer<char> buffer(piece.bytes);
  VARPULIS_TRY(const std::size_t size, spill_.file->read(piece.offset, buffer.data(), buffer.size()));
  VARPULIS_ASSERT(size == piece.bytes);
  std::string_view bytes(buffer.data(), size);
  TableBlock block{.rows = piece.rows, .columns = std::vector<data::ColumnPtr>(input_.schema.size())};
  for (const std::size_t column : selected()) block.columns[column] = unpack_column(bytes, piece.rows);
  row_bytes_ = piece.bytes / piece.rows;
  spill_.rows -= piece.rows;
  if (spill_.rows == 0) spill_ = {};
  return block;
}

}  // namespace varpulis::codec
