#include "connect/watched_table.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <map>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mutex.h"
#include "connect/open_file.h"

namespace varpulis::connect {
namespace {

/// A file that changed so shortly ago may still be written to.
constexpr std::chrono::nanoseconds settled_after = std::chrono::milliseconds(200);
/// More than there are epochs on their way at a time, so that no caller asks for one that is forgotten.
constexpr std::size_t versions_kept = 16;

Result<std::string> bytes_of(const std::string& path, bool follows_links) {
  const int file = open_file(path, O_RDONLY | O_NONBLOCK, follows_links);
  struct stat status {};
  std::string bytes;
  bool is_good = file >= 0 && ::fstat(file, &status) == 0;
  if (is_good && !S_ISREG(status.st_mode)) {
    ::close(file);
    return Error(ErrorCode::invalid_data, "it is no regular file");
  }
  for (ssize_t got = 1; is_good && got > 0;) {
    const std::size_t size = bytes.size();
    bytes.resize(size + std::max<std::size_t>(static_cast<std::size_t>(status.st_size), std::size_t{1} << 16U));
    got = ::read(file, bytes.data() + size, bytes.size() - size);
    bytes.resize(size + static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    is_good = got >= 0;
  }
  const int error = errno;
  if (file >= 0) ::close(file);
  if (!is_good) return Error(error == ENOENT ? ErrorCode::not_found : ErrorCode::io, why_not_open(error, follows_links));
  return bytes;
}

}  // namespace

std::shared_ptr<WatchedTable> WatchedTable::of(const void* run, const std::string& path, bool follows_links) {
  static Mutex mutex;
  static std::map<std::pair<const void*, std::string>, std::weak_ptr<WatchedTable>> all VARPULIS_GUARDED_BY(mutex);
  const MutexLock lock(mutex);
  std::erase_if(all, [](const auto& each) { return each.second.expired(); });
  std::weak_ptr<WatchedTable>& place = all[{run, path}];
  std::shared_ptr<WatchedTable> table = place.lock();
  if (table == nullptr) place = table = std::make_shared<WatchedTable>(path, follows_links);
  return table;
}

void WatchedTable::need(const std::string& key, std::span<const std::string> fields) {
  const MutexLock lock(mutex_);
  std::pair<std::string, std::vector<std::string>> columns{key, {fields.begin(), fields.end()}};
  if (std::ranges::find(needed_, columns) == needed_.end()) needed_.push_back(std::move(columns));
}

WatchedTable::Version WatchedTable::at(std::uint64_t first_position) {
  const MutexLock lock(mutex_);
  if (versions_.empty() || first_position > looked_at_) {
    looked_at_ = first_position;
    look(first_position);
  }
  const auto later = std::ranges::find_if(versions_, [&](const Version& each) { return each.first_position > first_position; });
  return later == versions_.begin() ? *later : *(later - 1);
}

Result<std::shared_ptr<const Table>> WatchedTable::read(const std::string& path, bool follows_links) {
  VARPULIS_TRY(std::string bytes, bytes_of(path, follows_links));
  return Table::read(std::move(bytes));
}

std::optional<WatchedTable::Stamp> WatchedTable::stamp(const std::string& path) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return std::nullopt;
  return Stamp{.device = status.st_dev,
               .file = status.st_ino,
               .size = static_cast<std::uint64_t>(status.st_size),
               .changed = status.st_mtim.tv_sec * std::int64_t{1'000'000'000} + status.st_mtim.tv_nsec};
}

Result<std::shared_ptr<const Table>> WatchedTable::read_needed() const {
  VARPULIS_TRY(std::shared_ptr<const Table> table, read(path_, follows_links_));
  for (const auto& [key, fields] : needed_) { VARPULIS_CHECK(table->check_columns(key, fields)); }
  return table;
}

void WatchedTable::look(std::uint64_t first_position) {
  const std::optional<Stamp> now = stamp(path_);
  const bool is_first = versions_.empty();
  if (!is_first && now == seen_) return;
  if (!is_first && now) {
    const std::int64_t age = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count() - now->changed;
    if (age >= 0 && age < settled_after.count()) return;
  }
  Result<std::shared_ptr<const Table>> table = read_needed();
  if (!is_first && stamp(path_) != now) return;  // it changed meanwhile: looked at again with the next epoch
  seen_ = now;
  Version version{.first_position = first_position, .number = is_first ? 1 : versions_.back().number + 1, .table = {}, .trouble = {}};
  if (table.ok()) {
    version.table = std::move(*table);
  } else {
    version.trouble = table.error().message();
    if (!is_first) version.table = versions_.back().table;
  }
  versions_.push_back(std::move(version));
  if (versions_.size() > versions_kept) versions_.erase(versions_.begin());
}

}  // namespace varpulis::connect
