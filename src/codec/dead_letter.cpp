#include "codec/dead_letter.h"

#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/base64.h"
#include "base/time.h"
#include "codec/file_lock.h"
#include "codec/utf8.h"
#include "data/text.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t waiting_bytes_max = 64 * 1024;

/// Whether the last line of a file has no end: a process ended while it wrote it.
bool is_torn(const std::string& path, std::uint64_t bytes) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return false;
  char last = '\n';
  const ssize_t count = ::pread(descriptor, &last, 1, static_cast<off_t>(bytes - 1));
  ::close(descriptor);
  return count == 1 && last != '\n';
}

bool write_all(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::write(descriptor, bytes.data(), bytes.size());
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

std::string letter_line(std::string_view head, std::string_view cause, std::string_view raw,
                        std::optional<std::int64_t> date) {
  std::string line = "{";
  if (date) line += fmt::format("\"timestamp\": \"{}\", ", format_time(EventTime{*date}));
  line += head;
  line += ", \"cause\": ";
  data::append_json_text(line, cause);
  if (is_utf8(raw)) {
    line += ", \"raw\": ";
    data::append_json_text(line, raw);
  } else {
    line += ", \"raw_base64\": \"";
    append_base64(line, raw);
    line += '"';
  }
  line += '}';
  return line;
}

}  // namespace

DeadLetterFile::~DeadLetterFile() { static_cast<void>(close()); }

void DeadLetterFile::close_descriptor() {
  if (descriptor_ >= 0) ::close(std::exchange(descriptor_, -1));
}

void DeadLetterFile::fail(std::string_view what) {
  error_ =
      Error(ErrorCode::io, fmt::format("cannot {} the dead-letter file {}: {}", what, path_, std::strerror(errno)));
  close_descriptor();
}

bool DeadLetterFile::open() {
  constexpr mode_t mode = 0666;  // but for what the umask takes away
  descriptor_ = ::open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, mode);
  if (descriptor_ < 0) fail("open");
  return descriptor_ >= 0;
}

std::string dead_letter_line(const BadRecord& record, std::optional<std::int64_t> date) {
  std::string head = "\"source\": ";
  data::append_json_text(head, is_utf8(record.source) ? record.source : "?");
  if (record.origin.empty()) head += fmt::format(", \"line\": {}, \"offset\": {}", record.line, record.offset);
  else head += fmt::format(", \"from\": {{{}}}", record.origin);
  return letter_line(head, record.cause, record.raw, date);
}

std::string dead_letter_line(const RefusedRow& row, std::optional<std::int64_t> date) {
  std::string head = "\"connector\": ";
  data::append_json_text(head, row.connector);
  if (!row.target.empty()) head += fmt::format(", \"target\": \"{}\"", row.target);
  return letter_line(head, row.cause, row.record, date);
}

Error dead_letters_full(const std::string& path, std::uint64_t bytes_max) {
  return Error(
      ErrorCode::limit_exceeded,
      fmt::format("{} is full with {} MB: `varpulis dlq` replays or drops what is in it", path, bytes_max / 1'000'000));
}

std::optional<std::int64_t> DeadLetterFile::date() const {
  return options_.date ? std::optional(options_.date()) : std::nullopt;
}

void DeadLetterFile::add(const BadRecord& record) { write(dead_letter_line(record, date())); }

void DeadLetterFile::add_refused(const RefusedRow& row) { write(dead_letter_line(row, date())); }

/// A full file has room again once records are taken out of it.
bool DeadLetterFile::has_room() {
  if (options_.bytes_max == 0 || bytes_ + waiting_.size() < options_.bytes_max) return true;
  write_out();
  struct stat there {};
  bytes_ = ::stat(path_.c_str(), &there) == 0 ? static_cast<std::uint64_t>(there.st_size) : 0;
  is_full_ = bytes_ >= options_.bytes_max;
  if (!is_full_) has_told_full_ = false;
  return !is_full_;
}

void DeadLetterFile::write(std::string_view line) {
  if (error_ || !has_room()) return;
  if (descriptor_ < 0 && !open()) return;
  waiting_.append(line).push_back('\n');
  ++written_;
  if (waiting_.size() >= waiting_bytes_max) write_out();
}

void DeadLetterFile::write_out() {
  if (waiting_.empty() || error_) return;
  while (descriptor_ < 0 || !lock_file(descriptor_, path_)) {
    close_descriptor();
    if (!open()) return;
  }
  struct stat own {};
  const bool is_file = ::fstat(descriptor_, &own) == 0 && S_ISREG(own.st_mode);
  bytes_ = is_file ? static_cast<std::uint64_t>(own.st_size) : 0;
  if (bytes_ > 0 && is_torn(path_, bytes_)) waiting_.insert(0, 1, '\n');
  const bool is_written = write_all(descriptor_, waiting_);
  if (!is_written) fail("write");
  else unlock_file(descriptor_);
  if (is_file) bytes_ += waiting_.size();
  waiting_.clear();
}

Result<void> DeadLetterFile::flush(bool to_disk) {
  write_out();
  // Pipes and devices have no disk.
  if (descriptor_ >= 0 && to_disk && ::fsync(descriptor_) != 0 && errno != EINVAL && errno != EROFS && errno != ENOTSUP) fail("write");
  if (error_ && !std::exchange(has_told_, true)) return *error_;
  if (!is_full_ || std::exchange(has_told_full_, true)) return {};
  return dead_letters_full(path_, options_.bytes_max);
}

Result<void> DeadLetterFile::close() {
  write_out();
  if (descriptor_ >= 0 && ::close(std::exchange(descriptor_, -1)) != 0) fail("write");
  if (error_) return *error_;
  return {};
}

}  // namespace varpulis::codec
