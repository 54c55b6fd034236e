#pragma once
// Finds the tables whose log, not the listing of their folder, says which files they consist of.
#include "formats/delta/lineage.h"
#include "formats/delta/snapshot.h"

namespace varpulis::codec {

struct LoggedTable {
  /// Passes the commits of a Delta Lake table to `lineage`, until it has a result or the log has no earlier one.
  [[nodiscard]] Result<void> trace(formats::delta::Lineage& lineage) const;

  std::string name;                   // for messages
  bool is_delta = false;              // else Spark's output, whose log has only paths
  formats::delta::Snapshot snapshot;  // all paths stay inside the table
  std::string log;                    // the folder of a Delta Lake log, with a slash
  std::uint64_t version = 0;          // of the snapshot in that log
};

/// A file or folder inside a table.
struct PathInTable {
  /// Null unless the path is a file of the latest version.
  [[nodiscard]] const formats::delta::LiveFile* live_file() const;

  std::shared_ptr<const LoggedTable> table;  // null: the path is in none
  std::string path;                          // relative; that of a folder is empty or ends with a slash
};

/// Reads each log once, so that all inputs see the same version.
class LoggedTables {
 public:
  /// Errors of both: the log is invalid, or the table is not supported.
  [[nodiscard]] Result<PathInTable> find_folder(const std::string& path);
  [[nodiscard]] Result<PathInTable> find_file(const std::string& path);

 private:
  [[nodiscard]] Result<PathInTable> find_resolved(const std::string& folder);

  std::map<std::string, PathInTable> folders_;
};

}  // namespace varpulis::codec
