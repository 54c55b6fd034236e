#pragma once
// Exports engine rows through the Arrow C data interface.
#include <memory>

#include "data/batch.h"
#include "data/text.h"
#include "formats/shared/table/table_schema.h"

namespace varpulis::codec {

/// The i-th row with the members of its JSON output: type, time, marks and fields, in this order. Where a field has
/// the name of one of the first three, that one gets a leading underscore.
[[nodiscard]] data::Map result_record(const data::Rows& rows, std::size_t i);

/// Collects records into record batches. What it exports owns its memory, and the consumer calls `release`.
class ArrowExport {
 public:
  /// `schema` comes from a TableSchema that has seen every record to be added.
  explicit ArrowExport(TableField schema, TimestampUnit unit = TimestampUnit::ns);
  ~ArrowExport();

  /// Missing fields become null. Errors: the batch exceeds the range of 32-bit offsets.
  [[nodiscard]] Result<void> add(const data::Map& record);
  /// Of the current batch. The size is approximate.
  [[nodiscard]] std::size_t rows() const;
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  /// NaN and infinities that became null in `json` columns.
  [[nodiscard]] std::uint64_t non_finite() const { return losses_.non_finite; }
  /// Timestamps that were rounded down to the unit.
  [[nodiscard]] std::uint64_t truncated_times() const { return truncated_times_; }

  void export_schema(ArrowSchema& to) const;
  /// Ends the current batch.
  void export_batch(ArrowArray& to);

 private:
  struct Builder;
  void append(Builder& column, const data::Value& value);
  void append_members(Builder& record, const data::Map& members);
  [[nodiscard]] std::int64_t in_unit(EventTime time);

  TableField schema_;
  TimestampUnit unit_;
  std::uint64_t truncated_times_ = 0;
  std::unique_ptr<Builder> root_;
  std::size_t bytes_ = 0;
  data::JsonLosses losses_;
};

}  // namespace varpulis::codec
