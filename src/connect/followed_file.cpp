#include "connect/followed_file.h"

#include <algorithm>
#include <charconv>

#include "connect/open_file.h"
#include "data/xxh3.h"
#include "os/file_system.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t piece_bytes = 256U << 10U;
constexpr std::size_t line_bytes_max = 2U << 20U;     // decoders refuse shorter ones
constexpr std::uint64_t front_bytes_max = 1024;       // by which a file is known again

}  // namespace

void FollowedFile::close() {
  file_.close();
  rewind();
}

void FollowedFile::rewind() {
  buffer_.clear();
  offset_ = taken_ = front_size_ = 0;
  skips_line_ = false;
}

std::error_code FollowedFile::open(const std::string& path) {
  auto [file, error] = os::File::open(path, {.follows_links = follows_links_});
  if (error) return error;
  rewind();
  file_ = std::move(file);
  id_ = file_.status().value.id;
  return {};
}

Result<void> FollowedFile::unless_absent(std::error_code error) const {
  if (!error || os::is_missing(error) || error == std::errc::not_a_directory) return {};
  return Error(ErrorCode::io, fmt::format("cannot read {}: {}. Hint: check that `path` is a readable file", path_,
                                          why_not_open(error, follows_links_)));
}

std::optional<std::uint64_t> FollowedFile::hash_of_front(std::uint64_t size) const {
  char bytes[front_bytes_max];
  if (file_.read_at(0, {bytes, size}).value != size) return std::nullopt;
  return XXH3_64bits(bytes, size);
}

std::string FollowedFile::place() const {
  // Where nothing was read yet, the file is known again by what it holds so far.
  const std::uint64_t size = std::min(offset_ == 0 ? file_.status().value.size : offset_, front_bytes_max);
  return fmt::format("1 {} {:x} {}", offset_, size == 0 ? 0 : hash_of_front(size).value_or(0), size);
}

bool FollowedFile::go_on_from(std::string_view place) {
  std::uint64_t offset = 0, hash = 0, size = 0;
  const char* const end = place.data() + place.size();
  if (!place.starts_with("1 ")) return false;
  auto read = std::from_chars(place.data() + 2, end, offset);
  if (read.ec != std::errc() || read.ptr == end) return false;
  read = std::from_chars(read.ptr + 1, end, hash, 16);
  if (read.ec != std::errc() || read.ptr == end) return false;
  std::from_chars(read.ptr + 1, end, size);
  if (size == 0 || size > front_bytes_max) return size == 0;
  const auto seek = [&] {
    if (file_.status().value.size < std::max(offset, size) || hash_of_front(size) != hash) return false;
    offset_ = offset;
    skips_line_ = is_in_long_line();
    return true;
  };
  if (is_pinned_) return seek();
  for (const std::string& path : {path_, path_ + ".1"}) {
    if (!open(path) && seek()) return true;
  }
  close();
  note_ = fmt::format("{} was replaced; reading from the beginning", path_);
  return false;
}

std::string FollowedFile::front() const {
  std::string bytes(front_bytes_max, '\0');
  bytes.resize(file_.read_at(0, bytes).value);
  return bytes;
}

/// A glob may pin a thousand files, so their buffers are small, and empty while nothing is written.
std::size_t FollowedFile::next_piece_bytes() const {
  if (!is_pinned_) return piece_bytes;
  const std::uint64_t position = offset_ + buffer_.size();
  return std::min<std::uint64_t>(piece_bytes / 4, std::max(file_.status().value.size, position) - position + 1);
}

std::uint64_t FollowedFile::offset_of(std::string_view place) {
  std::uint64_t offset = 0;
  std::from_chars(place.data() + (place.find(' ') + 1), place.data() + place.size(), offset);
  return offset;
}

bool FollowedFile::is_in_long_line() const {
  if (offset_ < line_bytes_max) return false;
  std::string before(line_bytes_max, '\0');
  const std::size_t got = file_.read_at(offset_ - before.size(), before).value;
  return got == before.size() && before.find('\n') == std::string::npos;
}

bool FollowedFile::was_emptied() const {
  if (const auto [status, error] = file_.status(); !error && status.size < offset_ + buffer_.size()) return true;
  // It may have grown beyond its old length since.
  return front_size_ > 0 && hash_of_front(front_size_).value_or(front_hash_) != front_hash_;
}

void FollowedFile::note_front() {
  const std::uint64_t size = std::min<std::uint64_t>(offset_ + buffer_.size(), front_bytes_max);
  const std::optional<std::uint64_t> hash = size > front_size_ ? hash_of_front(size) : std::nullopt;
  if (!hash) return;
  front_size_ = size;
  front_hash_ = *hash;
}

void FollowedFile::begin(bool at_end) {
  if ((is_pinned_ || !open(path_)) && at_end) offset_ = file_.status().value.size;
}

Result<void> FollowedFile::check() const {
  char byte = 0;
  if (is_pinned_) return unless_absent(file_.read_at(0, {&byte, 1}).error);
  const auto [file, error] = os::File::open(path_, {.follows_links = follows_links_, .blocks = false});
  return unless_absent(error ? error : file.read_at(0, {&byte, 1}).error);
}

bool FollowedFile::is_replaced() {
  if (is_pinned_) return is_finished_;
  const auto [status, error] = os::status(path_);
  return !error && status.id != id_;  // a missing file may come back
}

Result<FollowedFile::Found> FollowedFile::read(std::vector<std::string_view>& lines) {
  lines.clear();
  has_more_ = false;
  if (!file_.is_open()) VARPULIS_CHECK(unless_absent(open(path_)));
  if (!file_.is_open()) return Found::no_file;
  buffer_.erase(0, std::exchange(taken_, 0));
  // Asked first: what was written until then is read before the next file is taken.
  const bool is_replaced = this->is_replaced();
  if (was_emptied()) {
    note_ = fmt::format("{} was truncated; reading from the beginning", path_);
    last_line_ = skips_line_ ? std::string() : buffer_;  // its end will not come any more
    rewind();
    if (!last_line_.empty()) lines.push_back(last_line_);
  }
  const std::size_t begin = buffer_.size(), wanted = next_piece_bytes();
  buffer_.resize(begin + wanted);
  const auto [got, error] = file_.read_at(offset_ + begin, {buffer_.data() + begin, wanted});
  buffer_.resize(begin + got);
  if (error)
    return Error(ErrorCode::io,
                 fmt::format("cannot read {}: {}. Hint: check that `path` is a readable file", path_, error.message()));
  note_front();
  has_more_ = got == wanted || (is_replaced && (got > 0 || !is_pinned_));
  if (is_pinned_ && got == 0) buffer_.shrink_to_fit();
  std::string_view rest = buffer_;
  for (;;) {
    const std::size_t end = rest.find('\n');
    if (end == std::string_view::npos) break;
    std::string_view line = rest.substr(0, end);
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (!std::exchange(skips_line_, false) && !line.empty()) lines.push_back(line);
    rest.remove_prefix(end + 1);
  }
  taken_ = buffer_.size() - rest.size();
  if (skips_line_ || rest.size() > line_bytes_max) {
    if (!std::exchange(skips_line_, true)) lines.push_back(rest.substr(0, line_bytes_max));
    taken_ = buffer_.size();
    rest = {};
  }
  offset_ += taken_;
  if (got == 0 && is_replaced) {
    // The writer will not end the last line any more.
    if (!rest.empty()) lines.push_back(rest);
    is_finished_ = false;
    if (lines.empty() && !is_pinned_) {
      close();
      return read(lines);
    }
    taken_ = buffer_.size();
    offset_ += rest.size();
  }
  return lines.empty() ? Found::nothing : Found::lines;
}

}  // namespace varpulis::connect
