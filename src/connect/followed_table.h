#pragma once
#include <chrono>

#include "connect/table_messages.h"

namespace varpulis::connect {

/// A table file for `.from`. It is read once, and again from the first row whenever its content changes.
class FollowedTable {
 public:
  FollowedTable(std::string path, bool follows_links, TableSubscription subscription)
      : path_(std::move(path)), follows_links_(follows_links), subscription_(std::move(subscription)) {}

  /// Whether the path holds a table. Once true, it stays so.
  [[nodiscard]] bool detect();
  [[nodiscard]] bool is_detected() const { return is_detected_; }
  /// False: it is the place of a text file.
  [[nodiscard]] bool go_on_from(std::string_view place);
  void rename(const std::string& path) { path_ = path; }
  /// Takes the present content as read.
  [[nodiscard]] Result<void> skip();
  [[nodiscard]] std::string place() const;
  /// Appends the next messages. False: nothing is left to do until the file changes. A file that cannot be read
  /// gives a note, since its writer may not have finished.
  [[nodiscard]] bool read(std::vector<std::string>& messages, std::vector<std::string>& notes);
  /// Whether a new version is about to be read. False for a file that keeps changing, which may never be complete.
  [[nodiscard]] bool is_settling() const { return changes_ == 1 && polled_.size > 0; }

 private:
  [[nodiscard]] bool has_new_version();
  [[nodiscard]] Result<std::string> open();
  [[nodiscard]] Result<bool> read_rows(std::vector<std::string>& messages, std::vector<std::string>& notes);

  std::string path_;
  bool follows_links_;
  TableSubscription subscription_;
  bool is_detected_ = false;
  os::FileStatus polled_, opened_;
  std::chrono::steady_clock::time_point settled_at_;
  std::uint64_t changes_ = 0;  // consecutive polls that found the file changed
  os::File file_;
  std::unique_ptr<TableMessages> table_;  // while it is read
  std::string identity_;
  std::uint64_t rows_ = 0;  // taken from the file with that identity
};

}  // namespace varpulis::connect
