#pragma once
#include "formats/shared/table/table_cursor.h"
#include "formats/shared/table/temporary_file.h"

namespace varpulis::codec {

class TableDecoder;

/// The memory that the tables of one merge share. Only the thread that merges uses it.
struct TableBudget {
  static constexpr std::uint64_t open_bytes_max = 256U << 20U;  // for row groups that are read in place
  static constexpr std::size_t pieces_bytes_max = 64U << 20U;   // for the current pieces of spilled ones

  std::size_t files = 1;
  std::string temporary_directory;
  std::uint64_t open_bytes = 0;
  std::weak_ptr<TemporaryFile> spill_file = {};  // owned by the cursors that have rows in it
  std::uint64_t prefetched_bytes = 0;            // apart from open_bytes, because spilling must not depend on threads
  std::multimap<EventTime, TableDecoder*> waiting = {};  // the tables that have not begun, by their first time
};

/// A TableCursor within a budget. An open row group needs its dictionaries and pages however few rows are read, and
/// reopening it would decode them repeatedly. So if other tables have used up the budget, the rest of the group is
/// decoded once into a temporary file, and comes back in small pieces.
class SpillingCursor {
 public:
  /// As for TableCursor. `budget` outlives it; null: no limit.
  SpillingCursor(const TableInput& input, const DecodeOptions& options, std::vector<std::size_t> selected,
                 std::uint64_t first_row, TableBudget* budget, const TablePrefetch& prefetch);
  SpillingCursor(const SpillingCursor&) = delete;
  SpillingCursor& operator=(const SpillingCursor&) = delete;
  ~SpillingCursor() { charge(0); }

  [[nodiscard]] const std::vector<std::size_t>& selected() const { return cursor_->selected(); }
  [[nodiscard]] std::uint64_t row() const { return cursor_->row() - spill_.rows; }
  [[nodiscard]] std::size_t group() const { return spill_.rows > 0 ? spill_.group : cursor_->group(); }
  void skip_group();
  void prefetch() { cursor_->prefetch(); }
  /// For a cursor that began without one.
  void set_budget(TableBudget& budget) { budget_ = &budget; }
  /// A spilled piece may exceed `rows_max`.
  [[nodiscard]] Result<TableBlock> next(std::size_t rows_max, ReadCounts& counts,
                                        const std::function<void(std::size_t)>& on_unfit);
  /// The average size of a row of the latest block. 0 without a budget.
  [[nodiscard]] std::size_t row_bytes() const { return row_bytes_; }

 private:
  struct Piece {
    std::uint64_t offset;
    std::size_t bytes, rows;
  };
  struct Spill {
    std::shared_ptr<TemporaryFile> file;
    std::vector<Piece> pieces;
    std::size_t next = 0, group = 0;
    std::uint64_t rows = 0;  // from the next piece on
  };

  void charge(std::uint64_t bytes);
  [[nodiscard]] std::size_t piece_bytes() const;
  /// Writes `block` and the rest of its group.
  [[nodiscard]] Result<void> spill(TableBlock block, ReadCounts& counts,
                                   const std::function<void(std::size_t)>& on_unfit);
  [[nodiscard]] Result<void> write_pieces(const TableBlock& block);
  [[nodiscard]] Result<TableBlock> read_piece();

  const TableInput& input_;
  const DecodeOptions& options_;
  const TablePrefetch& prefetch_;
  std::unique_ptr<TableCursor> cursor_;
  TableBudget* budget_;
  std::uint64_t charged_ = 0;
  std::size_t row_bytes_ = 0;
  bool can_spill_ = true;
  Spill spill_;
};

}  // namespace varpulis::codec
