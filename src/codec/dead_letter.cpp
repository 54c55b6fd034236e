#include "codec/dead_letter.h"

#include "base/base64.h"
#include "base/time.h"
#include "codec/utf8.h"
#include "data/text.h"
#include "os/file_system.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t waiting_bytes_max = 64 * 1024;

/// Whether the last line of a file has no end: a process ended while it wrote it.
bool is_torn(const std::string& path, std::uint64_t bytes) {
  char last = '\n';
  return os::File::open(path).value.read_at(bytes - 1, {&last, 1}).value == 1 && last != '\n';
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

bool DeadLetterFile::succeeds(std::string_view what, std::error_code error) {
  if (!error) return true;
  error_ = Error(
      ErrorCode::io,
      fmt::format("cannot {} the dead-letter file {}: {}. Hint: check the free space and permissions of its directory",
                  what, path_, error.message()));
  file_.close();
  return false;
}

bool DeadLetterFile::open() {
  file_.close();
  auto opened = os::File::open(path_, {.access = os::Access::write, .create = os::Create::if_missing, .appends = true});
  file_ = std::move(opened.value);
  has_durable_name_ = false;
  return succeeds("open", opened.error);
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
  return Error(ErrorCode::limit_exceeded,
               fmt::format("dead-letter file {} is full ({} MB); replay or drop its entries with `varpulis dlq`", path,
                           bytes_max / 1'000'000));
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
  bytes_ = os::status(path_).value.size;
  is_full_ = bytes_ >= options_.bytes_max;
  if (!is_full_) has_told_full_ = false;
  return !is_full_;
}

void DeadLetterFile::write(std::string_view line) {
  if (error_ || !has_room()) return;
  if (!file_.is_open() && !open()) return;
  waiting_.append(line).push_back('\n');
  ++written_;
  if (waiting_.size() >= waiting_bytes_max) write_out();
}

void DeadLetterFile::write_out() {
  if (waiting_.empty() || error_) return;
  while (!file_.is_open() || !file_.lock_as(path_)) {
    if (!open()) return;
  }
  const os::FileStatus own = file_.status().value;
  bytes_ = own.is_regular ? own.size : 0;
  if (bytes_ > 0 && is_torn(path_, bytes_)) waiting_.insert(0, 1, '\n');
  if (succeeds("write", file_.write(waiting_))) file_.unlock();
  if (own.is_regular) bytes_ += waiting_.size();
  waiting_.clear();
}

Result<void> DeadLetterFile::flush(bool to_disk) {
  write_out();
  if (file_.is_open() && to_disk) succeeds("write", file_.sync_if_supported());
  if (file_.is_open() && to_disk && !std::exchange(has_durable_name_, true) && file_.status().value.is_regular)
    succeeds("sync the directory of", os::sync_parent_directory(path_));
  if (error_ && !std::exchange(has_told_, true)) return *error_;
  if (!is_full_ || std::exchange(has_told_full_, true)) return {};
  return dead_letters_full(path_, options_.bytes_max);
}

Result<void> DeadLetterFile::close() {
  write_out();
  succeeds("write", file_.close());
  if (error_) return *error_;
  return {};
}

}  // namespace varpulis::codec
