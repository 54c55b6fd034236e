#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "os/file.h"

namespace varpulis::connect {

/// One file that others write to, read line by line. When it is replaced by a new one of its name, or emptied, reading goes on there.
class FollowedFile {
 public:
  explicit FollowedFile(std::string path, bool follows_links = true) : path_(std::move(path)), follows_links_(follows_links) {}
  /// Stays with `file`, whatever happens to its path.
  FollowedFile(std::string path, os::File file)
      : path_(std::move(path)), follows_links_(false), is_pinned_(true), file_(std::move(file)) {}
  void rename(const std::string& path) { path_ = path; }
  /// The next read() that reaches the end of a pinned file also returns an unterminated last line.
  void finish() { is_finished_ = true; }

  /// Goes on behind a place(). Of a file that was replaced since, first the rest is read, if it is still there as PATH.1.
  /// False: the content of the place was not found.
  bool go_on_from(std::string_view place);
  /// How many bytes were read before a place(); of a table, how many rows.
  [[nodiscard]] static std::uint64_t offset_of(std::string_view place);
  /// Opens the file, if there is one. At its end: with what is written from now on.
  void begin(bool at_end);
  /// Errors: something is there that cannot be read. A file that is not there yet is none.
  [[nodiscard]] Result<void> check() const;

  enum class Found : std::uint8_t { lines, nothing, no_file };
  /// More whole lines, without their ends, valid until the next call; at most some hundred KB of them.
  [[nodiscard]] Result<Found> read(std::vector<std::string_view>& lines);
  /// Whether the last read() stopped before the end.
  [[nodiscard]] bool has_more() const { return has_more_; }
  [[nodiscard]] bool has_read_lines() const { return offset_ > 0; }
  /// The first bytes of the open file.
  [[nodiscard]] std::string front() const;
  /// Behind the lines that were read.
  [[nodiscard]] std::string place() const;
  /// What was found out about the file since the last call, a sentence; empty: nothing.
  [[nodiscard]] std::string take_note() { return std::exchange(note_, {}); }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  [[nodiscard]] std::error_code open(const std::string& path);
  /// A file that does not exist yet is not an error.
  [[nodiscard]] Result<void> unless_absent(std::error_code error) const;
  void close();
  /// Forgets all that belongs to the content so far.
  void rewind();
  /// Whether the place is behind the beginning of a line that is too long, which was handed over.
  [[nodiscard]] bool is_in_long_line() const;
  [[nodiscard]] bool was_emptied() const;
  [[nodiscard]] std::size_t next_piece_bytes() const;
  void note_front();
  [[nodiscard]] bool is_replaced();
  /// Of the first `size` bytes; nothing: there are not so many.
  [[nodiscard]] std::optional<std::uint64_t> hash_of_front(std::uint64_t size) const;

  std::string path_;
  bool follows_links_;
  bool is_pinned_ = false, is_finished_ = false;
  os::File file_;
  os::FileId id_;
  std::uint64_t offset_ = 0;  // behind the lines that were read
  std::string buffer_;        // from there on
  std::size_t taken_ = 0;     // of the buffer
  bool skips_line_ = false;   // the rest of one that is too long
  std::uint64_t front_size_ = 0, front_hash_ = 0;  // of the first bytes, as they were read
  std::string last_line_;     // of a content that is gone
  std::string note_;
  bool has_more_ = false;
};

}  // namespace varpulis::connect
