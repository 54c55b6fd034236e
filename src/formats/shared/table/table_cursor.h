#pragma once
#include "formats/shared/table/batch_queue.h"

namespace varpulis::codec {

/// A table with the constant fields that its path adds, which follow its own columns.
struct TableInput {
  /// Errors: a column name is repeated or not UTF-8.
  [[nodiscard]] static Result<TableInput> of(std::shared_ptr<TableFile> file, const data::Map& partitions);

  /// Null for a constant.
  [[nodiscard]] const ArrowField* field(std::size_t column) const;
  [[nodiscard]] const data::Value& constant(std::size_t column) const {
    return constants[column - file->columns().size()];
  }
  [[nodiscard]] ColumnStatistics statistics(std::size_t group, std::size_t column) const;

  std::shared_ptr<TableFile> file;
  data::Schema schema;
  std::vector<data::Value> constants;
};

/// Consecutive rows of a table.
struct TableBlock {
  std::size_t rows = 0;
  std::vector<data::ColumnPtr> columns;  // by TableInput::schema; null if not selected

  /// Counts a shared string once for each row.
  [[nodiscard]] std::size_t bytes() const;
};

/// Reads some columns of a table in row order. Without prefetching it holds one batch at a time.
class TableCursor {
 public:
  /// `input`, `options` and `prefetch` outlive it. `selected` ascends.
  TableCursor(const TableInput& input, const DecodeOptions& options, std::vector<std::size_t> selected,
              std::uint64_t first_row, const TablePrefetch* prefetch = nullptr);

  [[nodiscard]] const std::vector<std::size_t>& selected() const { return selected_; }
  /// The number of the next row, from 0.
  [[nodiscard]] std::uint64_t row() const { return row_; }
  /// The row group of that row; the number of groups at the end.
  [[nodiscard]] std::size_t group() const { return group_; }
  /// Skips the rest of the group, whose size must be known.
  void skip_group();
  /// Starts decoding before the first call of next().
  void prefetch() { batches_.prefetch(); }
  /// ArrowStream::held_bytes() as of the latest block.
  [[nodiscard]] std::uint64_t stream_bytes() const { return stream_bytes_; }
  /// At least one row, or none at the end. `on_unfit` receives each column that has values out of range.
  [[nodiscard]] Result<TableBlock> next(std::size_t rows_max, ReadCounts& counts,
                                        const std::function<void(std::size_t)>& on_unfit);

 private:
  void leave_finished_groups();
  void leave_group(std::uint64_t end);
  [[nodiscard]] Result<void> open_group();
  /// Loads the batch with the next row. False: the end.
  [[nodiscard]] Result<bool> find_batch();

  const TableInput& input_;
  const DecodeOptions& options_;
  std::vector<std::size_t> selected_;
  std::uint64_t row_, group_begin_ = 0, batch_begin_ = 0, batch_end_ = 0;
  std::size_t group_ = 0;
  BatchQueue batches_;
  bool is_open_ = false;
  std::uint64_t stream_bytes_ = 0;
  std::vector<ColumnImporter> importers_;  // of the selected columns of the file
  bool has_nested_ = false;
  TableBatch batch_;
};

}  // namespace varpulis::codec
