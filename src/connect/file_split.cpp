#include "connect/file_split.h"

#include <algorithm>

namespace varpulis::connect {
namespace {

bool is_compressed_or_binary(std::string_view front) {
  // gzip, zstd, bzip2, xz, lz4, zip
  static constexpr std::string_view magics[] = {"\x1f\x8b", "\x28\xb5\x2f\xfd", "BZh91AY",
                                                "\3757zXZ", "\x04\"M\x18",      "PK\3\4"};
  // Leading zeros are the hole in a log that was truncated under its writer.
  const std::size_t zero = front.substr(0, front.find('\n')).find('\0');
  return (zero != 0 && zero != std::string_view::npos) ||
         std::ranges::any_of(magics, [front](std::string_view magic) { return front.starts_with(magic); });
}

}  // namespace

FileSplit::FileSplit(const FileSubscription& subscription)
    : text_(subscription.path, subscription.follows_links),
      table_(subscription.path, subscription.follows_links, subscription.tables) {}

FileSplit::FileSplit(const FileSubscription& subscription, const std::string& path, os::File file)
    : text_(path, std::move(file)), table_(path, subscription.follows_links, subscription.tables), is_of_glob_(true) {}

Result<void> FileSplit::begin(bool at_end) {
  if (table_.detect()) return at_end ? table_.skip() : Result<void>();
  text_.begin(at_end);
  return {};
}

bool FileSplit::resume(std::string_view place) { return table_.go_on_from(place) || text_.go_on_from(place); }

void FileSplit::rename(const std::string& path) {
  text_.rename(path);
  table_.rename(path);
}

Result<void> FileSplit::read(std::vector<std::string_view>& messages, std::vector<std::string>& notes) {
  messages.clear();
  has_more_ = false;
  if (!is_table()) VARPULIS_CHECK(read_lines(messages, notes));
  if (!is_table()) return {};
  rows_.clear();
  has_more_ = table_.read(rows_, notes);
  messages.assign(rows_.begin(), rows_.end());
  return {};
}

Result<void> FileSplit::read_lines(std::vector<std::string_view>& lines, std::vector<std::string>& notes) {
  if (is_of_glob_ && !is_text_ && !check_is_text(notes)) return {};
  VARPULIS_TRY(const FollowedFile::Found found, text_.read(lines));
  has_more_ = text_.has_more();
  if (std::string note = text_.take_note(); !note.empty()) notes.push_back(std::move(note));
  if (!std::exchange(is_missing_, found == FollowedFile::Found::no_file) && is_missing_)
    notes.push_back(fmt::format("file {} does not exist yet; waiting for it to be created", path()));
  if (is_text_) return {};
  // Checked after reading, so that a table that has just appeared is never taken for lines.
  is_text_ = check_is_text(notes) && (!lines.empty() || text_.has_read_lines());
  return {};
}

bool FileSplit::check_is_text(std::vector<std::string>& notes) {
  const std::string front = text_.front();
  if (front.empty() || table_.detect()) return false;
  if (!std::exchange(is_binary_, is_compressed_or_binary(front)) && is_binary_) {
    notes.push_back(fmt::format(
        "{} is compressed or binary, {}. Hint: convert it to UTF-8 text, read it with --backfill, or change `path`",
        path(), is_of_glob_ ? "so it is skipped" : "but is read as lines"));
  }
  return !is_binary_ || !is_of_glob_;
}

}  // namespace varpulis::connect
