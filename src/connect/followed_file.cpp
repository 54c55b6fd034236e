#include "connect/followed_file.h"

#include <cerrno>
#include <algorithm>
#include <charconv>
#include <cstring>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "connect/open_file.h"
#include "data/xxh3.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t piece_bytes = 256U << 10U;
constexpr std::size_t line_bytes_max = 2U << 20U;     // decoders refuse shorter ones
constexpr std::uint64_t front_bytes_max = 1024;       // by which a file is known again

}  // namespace

FollowedFile::~FollowedFile() { close(); }

void FollowedFile::close() {
  if (file_ >= 0) ::close(file_);
  file_ = -1;
  rewind();
}

void FollowedFile::rewind() {
  buffer_.clear();
  offset_ = taken_ = front_size_ = 0;
  skips_line_ = false;
}

bool FollowedFile::open(const std::string& path) {
  const int file = open_file(path, O_RDONLY, follows_links_);
  struct stat status {};
  if (file < 0) return false;
  if (::fstat(file, &status) != 0) {
    ::close(file);
    return false;
  }
  close();
  file_ = file;
  device_ = status.st_dev;
  inode_ = status.st_ino;
  return true;
}

std::optional<std::uint64_t> FollowedFile::hash_of_front(std::uint64_t size) const {
  char bytes[front_bytes_max];
  if (::pread(file_, bytes, size, 0) != static_cast<ssize_t>(size)) return std::nullopt;
  return XXH3_64bits(bytes, size);
}

std::string FollowedFile::place() const {
  // Where nothing was read yet, the file is known again by what it holds so far.
  struct stat status {};
  const bool has_size = offset_ == 0 && file_ >= 0 && ::fstat(file_, &status) == 0;
  const std::uint64_t size = std::min(has_size ? static_cast<std::uint64_t>(status.st_size) : offset_, front_bytes_max);
  return fmt::format("1 {} {:x} {}", offset_, size == 0 ? 0 : hash_of_front(size).value_or(0), size);
}

void FollowedFile::go_on_from(std::string_view place) {
  std::uint64_t offset = 0, hash = 0, size = 0;
  const char* const end = place.data() + place.size();
  if (!place.starts_with("1 ")) return;
  auto read = std::from_chars(place.data() + 2, end, offset);
  if (read.ec != std::errc() || read.ptr == end) return;
  read = std::from_chars(read.ptr + 1, end, hash, 16);
  if (read.ec != std::errc() || read.ptr == end) return;
  std::from_chars(read.ptr + 1, end, size);
  if (size == 0 || size > front_bytes_max) return;
  for (const std::string& path : {path_, path_ + ".1"}) {
    struct stat status {};
    if (!open(path) || ::fstat(file_, &status) != 0 || static_cast<std::uint64_t>(status.st_size) < std::max(offset, size)) continue;
    if (hash_of_front(size) != hash) continue;
    offset_ = offset;
    skips_line_ = is_in_long_line();
    return;
  }
  close();
  note_ = fmt::format("{} is another file than before: it is read from its beginning", path_);
}

std::uint64_t FollowedFile::offset_of(std::string_view place) {
  std::uint64_t offset = 0;
  if (place.starts_with("1 ")) std::from_chars(place.data() + 2, place.data() + place.size(), offset);
  return offset;
}

bool FollowedFile::is_in_long_line() const {
  if (offset_ < line_bytes_max) return false;
  std::string before(line_bytes_max, '\0');
  const ssize_t got = ::pread(file_, before.data(), before.size(), static_cast<off_t>(offset_ - before.size()));
  return got == static_cast<ssize_t>(before.size()) && before.find('\n') == std::string::npos;
}

bool FollowedFile::was_emptied() const {
  struct stat status {};
  if (::fstat(file_, &status) == 0 && static_cast<std::uint64_t>(status.st_size) < offset_ + buffer_.size()) return true;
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
  struct stat status {};
  if (open(path_) && at_end && ::fstat(file_, &status) == 0) offset_ = static_cast<std::uint64_t>(status.st_size);
}

Result<void> FollowedFile::check() const {
  const OpenFile file(open_file(path_, O_RDONLY | O_NONBLOCK, follows_links_));
  char byte = 0;
  if (file.get() < 0 ? errno == ENOENT || errno == ENOTDIR : ::pread(file.get(), &byte, 1, 0) >= 0) return {};
  return Error(ErrorCode::io, fmt::format("cannot read {}: {}", path_, why_not_open(errno, follows_links_)));
}

bool FollowedFile::is_replaced() {
  struct stat status {};
  if (::stat(path_.c_str(), &status) != 0) return false;  // it may come back
  return status.st_dev != device_ || status.st_ino != inode_;
}

Result<FollowedFile::Found> FollowedFile::read(std::vector<std::string_view>& lines) {
  lines.clear();
  if (file_ < 0 && !open(path_)) {
    if (errno != ENOENT && errno != ENOTDIR) return Error(ErrorCode::io, fmt::format("cannot read {}: {}", path_, why_not_open(errno, follows_links_)));
    return Found::no_file;
  }
  buffer_.erase(0, std::exchange(taken_, 0));
  // Asked first: what was written until then is read before the next file is taken.
  const bool is_replaced = this->is_replaced();
  if (was_emptied()) {
    note_ = fmt::format("{} was emptied: it is read from its beginning", path_);
    last_line_ = skips_line_ ? std::string() : buffer_;  // its end will not come any more
    rewind();
    if (!last_line_.empty()) lines.push_back(last_line_);
  }
  const std::size_t begin = buffer_.size();
  buffer_.resize(begin + piece_bytes);
  const ssize_t got = ::pread(file_, buffer_.data() + begin, piece_bytes, static_cast<off_t>(offset_ + begin));
  buffer_.resize(begin + static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  if (got < 0 && errno != EINTR) return Error(ErrorCode::io, fmt::format("cannot read {}: {}", path_, std::strerror(errno)));
  note_front();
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
    if (lines.empty()) {
      close();
      return read(lines);
    }
    taken_ = buffer_.size();
    offset_ += rest.size();
  }
  return lines.empty() ? Found::nothing : Found::lines;
}

}  // namespace varpulis::connect
