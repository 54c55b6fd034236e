#pragma once
#include <list>
#include <map>

#include "formats/shared/table/column_importer.h"
#include "formats/shared/table/table_file.h"

namespace varpulis::codec {

/// How a table is decoded ahead of its reader. Only the reader's thread uses it, and may change it at any time.
struct TablePrefetch {
  os::ThreadPool* pool = nullptr;
  std::uint64_t* used_bytes = nullptr;                       // of all tables that share the memory limit
  const std::map<std::size_t, EventTime>* pruned = nullptr;  // row groups that the reader is likely to skip
};

struct TableBatch {
  struct Imported {
    data::ColumnPtr column;
    ReadCounts counts;
  };

  ArrowBatchPtr arrays;                 // null: the end of the row group
  std::uint64_t stream_bytes = 0;       // ArrowStream::held_bytes() after this batch
  std::vector<Imported> imported = {};  // all rows of the leading columns; the reader imports the others
  std::uint64_t bytes = 0;              // an estimate, if it was prefetched
};

/// The batches of a table in row order. With a pool, the current row group and the next ones are decoded ahead, each
/// by one short task at a time. That changes only TableBatch::imported: the batches and errors are the same.
class BatchQueue {
 public:
  /// `file`, `options` and `prefetch` outlive it. `prefetch` may be null.
  BatchQueue(TableFile& file, const DecodeOptions& options, std::vector<std::size_t> selected,
             const TablePrefetch* prefetch);
  BatchQueue(const BatchQueue&) = delete;
  BatchQueue& operator=(const BatchQueue&) = delete;
  ~BatchQueue();

  /// Begins a row group and returns its columns. Earlier groups must have been dropped.
  [[nodiscard]] Result<std::vector<ArrowField>> open(std::size_t group);
  /// Of the open group.
  [[nodiscard]] Result<TableBatch> next();
  void drop_before(std::size_t group);
  /// Submits as much work as the memory limit allows.
  void prefetch();

 private:
  struct Group;

  [[nodiscard]] bool can_prefetch() const;
  [[nodiscard]] std::uint64_t bytes_max() const;
  /// Half of the limit is reserved for groups that have no batch ready, so that interleaved files all get a share.
  [[nodiscard]] bool can_spare(std::uint64_t bytes) const;
  [[nodiscard]] Result<std::unique_ptr<Group>> make_group(std::size_t index);
  void refill(Group& group);

  TableFile& file_;
  const DecodeOptions& options_;
  std::vector<std::size_t> selected_;
  const TablePrefetch* prefetch_;
  std::list<std::unique_ptr<Group>> groups_;          // ascending
  std::size_t next_group_ = 0;                        // to prefetch
  std::uint64_t stream_bytes_ = 0, batch_bytes_ = 0;  // of the latest batch, as estimates for the next ones
};

/// Counts a shared string once for each row.
[[nodiscard]] std::size_t table_column_bytes(const data::Column& column);

}  // namespace varpulis::codec
