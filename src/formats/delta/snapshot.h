#pragma once
// Replays the log of a Delta Lake table: https://github.com/delta-io/delta/blob/master/PROTOCOL.md
#include <map>

#include "data/value.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::formats::delta {

struct LiveFile {
  data::Map partitions;
  bool may_be_rewrite = false;              // its commit also removed files, or a checkpoint has replaced that commit
  std::vector<std::string> unparsed_times;  // date and timestamp partitions that remain plain strings
  std::vector<std::string> local_times;     // timestamp partitions without a zone, parsed as if they were in UTC
};

/// The latest version of a table.
struct Snapshot {
  std::string id;
  std::vector<std::string> columns;
  std::map<std::string, LiveFile> files;  // by decoded relative path, which may contain `..`
};

/// Takes the files of delta_log_files() in their order.
class LogReplay {
 public:
  [[nodiscard]] Result<void> add_checkpoint(codec::RandomAccessPtr part);
  /// A line of a commit, without its line break. end_log_file() follows the last one.
  [[nodiscard]] Result<void> add_commit_line(std::string_view line);
  void end_log_file();
  /// Errors: an unsupported feature, or invalid metadata.
  [[nodiscard]] Result<Snapshot> snapshot() const;

 private:
  struct AddedFile {
    data::Value partition_texts;
    bool has_deletion_vector = false, is_absolute = false, may_be_rewrite = false;
  };
  [[nodiscard]] Result<void> apply(std::string_view kind, const data::Value& action);
  [[nodiscard]] Result<void> check_features() const;

  data::Value protocol_, metadata_;
  std::map<std::string, AddedFile> files_;
  // A commit is unordered and may both remove and add a path, so its additions come last.
  std::vector<std::pair<std::string, AddedFile>> added_;
  bool may_rewrite_ = false;
};

[[nodiscard]] Error unsupported_feature(std::string_view feature);

}  // namespace varpulis::formats::delta
