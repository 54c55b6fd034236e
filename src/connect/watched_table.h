#pragma once
// A table in a file that may change while a program runs.
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "connect/table.h"

namespace varpulis::connect {

/// The table in a file as one run sees it: what is found out at the begin of an epoch counts from there on, for all
/// callers. Thread-safe.
class WatchedTable {
 public:
  struct Version {
    std::uint64_t first_position = 0;    // of the epoch from which on it counts
    std::uint64_t number = 0;            // ascending
    std::shared_ptr<const Table> table;  // null: there was none yet
    std::string trouble;                 // why the table is that of the version before; empty: it is not
  };

  /// The one of this file in this run: all callers get the same as long as one of them keeps it. `run` is any address
  /// that only they share.
  [[nodiscard]] static std::shared_ptr<WatchedTable> of(const void* run, const TablePath& file);
  explicit WatchedTable(TablePath file) : file_(std::move(file)) {}

  /// Tables without these columns are of no use, and the one before stays.
  void need(const std::string& key, std::span<const std::string> fields);
  /// The version for an epoch. The first call for an epoch looks at the file.
  [[nodiscard]] Version at(std::uint64_t first_position);

  /// Reads the file as it is. Errors: it cannot be read, or holds no table.
  [[nodiscard]] static Result<std::shared_ptr<const Table>> read(const TablePath& file);

 private:
  /// What tells a changed file from the one before.
  struct Stamp {
    std::uint64_t device = 0, file = 0, size = 0;
    std::int64_t changed = 0;  // ns since 1970
    friend bool operator==(const Stamp&, const Stamp&) = default;
  };
  [[nodiscard]] static std::optional<Stamp> stamp(const std::string& path);
  void look(std::uint64_t first_position) VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] Result<std::shared_ptr<const Table>> read_needed() const VARPULIS_REQUIRES(mutex_);

  const TablePath file_;
  Mutex mutex_;
  std::vector<std::pair<std::string, std::vector<std::string>>> needed_ VARPULIS_GUARDED_BY(mutex_);  // key and fields
  std::vector<Version> versions_ VARPULIS_GUARDED_BY(mutex_);                                         // ascending
  std::uint64_t looked_at_ VARPULIS_GUARDED_BY(mutex_) = 0;  // the last epoch for which at() looked
  std::optional<Stamp> seen_ VARPULIS_GUARDED_BY(mutex_);    // of the last version; none: there was no file
};

}  // namespace varpulis::connect
