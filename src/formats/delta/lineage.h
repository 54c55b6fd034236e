#pragma once
// Traces files of a Delta Lake table back through its commits, to the files whose rows they may contain.
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"

namespace varpulis::formats::delta {

/// `file` may contain rows of `origin`.
struct Descent {
  std::string origin, file;
};

/// Takes commits from the latest to the earliest. A file may contain the rows of all files that its commit removed.
class Lineage {
 public:
  /// Searches for one of `origins` among the ancestors of `files`. Both are decoded relative paths.
  Lineage(const std::set<std::string>& files, std::set<std::string> origins);

  /// A line of a commit, without its line break. end_commit() follows the last one.
  [[nodiscard]] Result<void> add_commit_line(std::string_view line);
  void end_commit();
  /// Follows version 0, before which no file has an ancestor.
  void end_log() { open_.clear(); }

  [[nodiscard]] const std::optional<Descent>& descent() const { return descent_; }
  /// One of `files` whose ancestry depends on earlier commits, or null.
  [[nodiscard]] const std::string* untraced() const { return open_.empty() ? nullptr : &open_.begin()->second; }

 private:
  struct Commit {
    std::vector<std::pair<std::string, bool>> added;  // with `dataChange`
    std::set<std::string> removed;
    bool is_restore = false;
  };

  std::set<std::string> origins_;
  std::map<std::string, std::string> open_;  // each ancestor whose writing was not seen yet, with its descendant
  Commit commit_;
  std::optional<Descent> descent_;
};

}  // namespace varpulis::formats::delta
