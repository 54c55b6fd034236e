#pragma once
#include <set>

#include "formats/shared/table/cell_source.h"
#include "formats/shared/table/row_filters.h"
#include "formats/shared/table/spilling_cursor.h"
#include "formats/shared/table/table_envelope.h"

namespace varpulis::codec {

/// Turns the rows of a table into events, a block of columns at a time. It reads the table itself and ignores chunks.
/// Lines and offsets count rows. Errors go to Faults::fail().
class TableDecoder final : public Decoder {
 public:
  /// An epoch should end behind a block of this size: it then shares the columns, whereas a second block is copied.
  static constexpr std::size_t shared_rows_min = 512;

  /// `options` and `faults` outlive it. `filters` may be null.
  TableDecoder(TableInput input, const DecodeOptions& options, Faults& faults, const RowFilters* filters);
  TableDecoder(const TableDecoder&) = delete;
  TableDecoder& operator=(const TableDecoder&) = delete;
  ~TableDecoder() override;

  /// Decodes ahead on `pool`, which outlives the decoder, if TableFile::is_concurrent(). Tasks stay pending between
  /// calls, so a task of the pool may use the decoder only if no earlier task or thread has read from it.
  void use_pool(os::ThreadPool& pool);

  std::size_t decode(const Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override;
  /// Bodies are valid until the next call, and empty with `times_only`.
  std::size_t scan(const Chunk& chunk, std::vector<Record>& records, std::size_t records_max, bool times_only) override;
  void decode_record(const Record& record, const std::shared_ptr<const void>& owner,
                     data::EpochBuilder& builder) override;

  /// Selects the columns for decode_until() and scan(). Without it scan() keeps all.
  void project(const data::Projection& projection);
  /// For merging. `budget` outlives the decoder.
  void share_budget(TableBudget& budget);
  /// With a budget, the average size of the rows that were decoded last.
  [[nodiscard]] std::size_t row_bytes() const { return cursor_ ? cursor_->row_bytes() : 0; }
  /// Frees the open row group, which is opened again for the next row.
  void release_buffers();
  /// For merging: decodes rows of one block, up to the first one after `limit`.
  void decode_until(EventTime limit, data::EpochBuilder& builder, std::size_t positions_max);
  /// A lower bound of the time at which the next row is merged, which decode_until() raises. None: the end.
  /// Before the first row it keeps no buffers, so that waiting files cost little memory.
  [[nodiscard]] std::optional<EventTime> merge_time();

  [[nodiscard]] const TableInput& input() const { return input_; }
  /// Of all rows. Empty: each row names its own.
  [[nodiscard]] std::string_view event_type() const;
  [[nodiscard]] bool has_timestamp_column() const { return envelope_.timestamp_column().has_value(); }
  [[nodiscard]] std::uint64_t rows_read() const { return row_; }
  [[nodiscard]] std::optional<double> progress() const;

 private:
  void select(const std::vector<std::size_t>& columns);
  /// Makes times_ nonempty. False: the end, or an error.
  bool load(std::size_t rows_max);
  void prune();
  /// Starts the tables that follow this one in a merge.
  void prefetch_waiting();
  void fail(const Error& error);
  void report_unfit(std::size_t column, std::uint64_t line);
  /// Reports each of duration_columns_ that the program reads as an int, once.
  void report_int_durations(const std::string& type, const data::Projection& projection);
  [[nodiscard]] bool gives_durations(std::size_t column, const data::ColumnBuilder& values) const;
  [[nodiscard]] data::Value duration_of(std::size_t column, const data::Value& count, std::uint64_t line);
  void append(std::size_t count, data::EpochBuilder& builder);
  void append_column(std::size_t column, std::size_t count, data::ColumnBuilder& values, std::size_t row);
  /// Null: the row has no type.
  data::TypeBuilder* begin_type(std::string_view name, data::EpochBuilder& builder);
  void advance(std::size_t count);

  TableInput input_;
  const DecodeOptions& options_;
  Faults& faults_;
  TableEnvelope envelope_;
  std::map<std::size_t, EventTime> prunable_;
  std::vector<std::size_t> duration_columns_;  // intervals, and those with ArrowField::as_duration; ascending
  std::set<std::string> reported_types_;       // by report_int_durations()
  std::vector<std::size_t> projected_;
  bool is_projected_ = false;  // the cursor reads these columns
  TableBudget* budget_ = nullptr;
  std::optional<std::multimap<EventTime, TableDecoder*>::iterator> waiting_;  // in the budget
  std::uint64_t prefetched_bytes_ = 0;                                        // without a budget
  TablePrefetch prefetch_{.used_bytes = &prefetched_bytes_, .pruned = &prunable_};
  std::optional<SpillingCursor> cursor_;
  TableBlock block_;
  std::vector<CellSource> cells_;        // by column of the block
  std::span<const std::int64_t> times_;  // of the remaining rows of the block
  std::size_t block_row_ = 0;
  std::uint64_t row_ = 0, rows_ = 0;           // the next one; all, if that is known
  EventTime last_time_ = EventTime::min();     // of the row before row_
  EventTime pruned_until_ = EventTime::min();  // the pruned rows would have delayed later rows until then
  bool is_at_end_ = false;
  std::vector<std::string> bodies_;
};

}  // namespace varpulis::codec
