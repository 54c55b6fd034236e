#pragma once
#include "connect/followed_file.h"
#include "connect/followed_table.h"

namespace varpulis::connect {

/// A path or glob, with the options of the `.from` operators that name it.
struct FileSubscription {
  std::string path;
  bool begins_at_end = false;
  bool follows_links = true;
  TableSubscription tables = {};
};

/// One file of the `file` source, which holds either lines or a table.
class FileSplit {
 public:
  /// Reads whichever file has the subscription's path.
  explicit FileSplit(const FileSubscription& subscription);
  /// Reads `file`, which a glob has matched at `path`, however it is renamed.
  FileSplit(const FileSubscription& subscription, const std::string& path, os::File file);

  [[nodiscard]] Result<void> check() const { return text_.check(); }
  [[nodiscard]] Result<void> begin(bool at_end);
  /// False: the place belongs to other content, so reading starts at the beginning.
  bool resume(std::string_view place);
  void rename(const std::string& path);
  /// No more will be written, so the last line needs no line break.
  void finish() { text_.finish(); }

  /// Replaces `messages`, which are valid until the next call, and appends notes for the user.
  [[nodiscard]] Result<void> read(std::vector<std::string_view>& messages, std::vector<std::string>& notes);
  /// Whether the next read() can follow at once.
  [[nodiscard]] bool has_more() const { return has_more_; }
  [[nodiscard]] bool is_behind() const { return has_more_ || table_.is_settling(); }
  [[nodiscard]] bool is_table() const { return table_.is_detected(); }
  [[nodiscard]] std::string place() const { return is_table() ? table_.place() : text_.place(); }
  [[nodiscard]] const std::string& path() const { return text_.path(); }

 private:
  [[nodiscard]] Result<void> read_lines(std::vector<std::string_view>& lines, std::vector<std::string>& notes);
  [[nodiscard]] bool check_is_text(std::vector<std::string>& notes);

  FollowedFile text_;
  FollowedTable table_;
  std::vector<std::string> rows_;
  bool is_of_glob_ = false;
  bool is_text_ = false, is_binary_ = false, is_missing_ = false, has_more_ = true;
};

}  // namespace varpulis::connect
