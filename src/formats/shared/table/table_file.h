#pragma once
#include <span>

#include "data/value.h"
#include "formats/shared/table/arrow_stream.h"

namespace varpulis::os {
class ThreadPool;
}

namespace varpulis::codec {

/// Lets a stream decompress pages before it needs them.
struct PagePrefetch {
  os::ThreadPool* pool = nullptr;  // outlives the stream
  std::uint64_t bytes_max = 0;
};

/// Bounds of the values of one column in one row group, apart from null and NaN. A missing bound is unknown.
struct ColumnStatistics {
  data::Value min, max;
  bool may_have_nulls = true;
};

/// A table of typed columns. Its rows come in row groups, each as an Arrow stream.
class TableFile {
 public:
  virtual ~TableFile() = default;
  /// Streams may encode these columns differently, for example with a dictionary.
  [[nodiscard]] virtual const std::vector<ArrowField>& columns() const = 0;
  [[nodiscard]] virtual std::size_t group_count() const { return 1; }
  /// None: unknown until the group is read.
  [[nodiscard]] virtual std::optional<std::uint64_t> group_rows(std::size_t /*group*/) const { return std::nullopt; }
  [[nodiscard]] virtual ColumnStatistics statistics(std::size_t /*group*/, std::size_t /*column*/) const { return {}; }
  /// The `selected` columns, which ascend. The importer trusts their buffers, but checks UTF-8 and all indexes
  /// into children and dictionaries. The caller releases the stream before it destroys the table.
  [[nodiscard]] virtual Result<ArrowArrayStream> read(std::size_t group, std::span<const std::size_t> selected) = 0;
  /// Like read(), with the same batches, errors and ArrowStream::held_bytes().
  [[nodiscard]] virtual Result<ArrowArrayStream> read_prefetching(std::size_t group,
                                                                  std::span<const std::size_t> selected,
                                                                  PagePrefetch /*pages*/) {
    return read(group, selected);
  }
  /// Whether its streams can run on any threads at the same time, and their batches are small enough to queue.
  [[nodiscard]] virtual bool is_concurrent() const { return false; }
};

/// Takes over a stream from another producer, for TableOptions::file. Only its first rows are kept for a second
/// reading, so it suits open_reader() with one projection. The readers that sort require `keeps_all`.
[[nodiscard]] Result<std::shared_ptr<TableFile>> table_of_stream(ArrowArrayStream stream, bool keeps_all = false);

}  // namespace varpulis::codec
