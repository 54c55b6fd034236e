#include "connect/watched_table.h"

#include <algorithm>
#include <chrono>
#include <map>

#include "base/mutex.h"
#include "os/file_system.h"

namespace varpulis::connect {
namespace {

/// A file that changed so shortly ago may still be written to.
constexpr std::chrono::nanoseconds settled_after = std::chrono::milliseconds(200);
/// More than there are epochs on their way at a time, so that no caller asks for one that is forgotten.
constexpr std::size_t versions_kept = 16;

}  // namespace

std::shared_ptr<WatchedTable> WatchedTable::of(const void* run, const TablePath& file) {
  static Mutex mutex;
  static std::map<std::tuple<const void*, std::string, std::string, const std::string*>, std::weak_ptr<WatchedTable>>
      all VARPULIS_GUARDED_BY(mutex);
  const MutexLock lock(mutex);
  std::erase_if(all, [](const auto& each) { return each.second.expired(); });
  std::weak_ptr<WatchedTable>& place = all[{run, file.path, file.sheet, file.content.get()}];
  std::shared_ptr<WatchedTable> table = place.lock();
  if (table == nullptr) place = table = std::make_shared<WatchedTable>(file);
  return table;
}

void WatchedTable::need(const std::string& key, std::span<const std::string> fields) {
  const MutexLock lock(mutex_);
  std::pair<std::string, std::vector<std::string>> columns{key, {fields.begin(), fields.end()}};
  if (std::ranges::find(needed_, columns) == needed_.end()) needed_.push_back(std::move(columns));
}

WatchedTable::Version WatchedTable::at(std::uint64_t first_position) {
  const MutexLock lock(mutex_);
  if (versions_.empty() || (first_position > looked_at_ && !file_.content)) {
    looked_at_ = first_position;
    look(first_position);
  }
  const auto later = std::ranges::find_if(versions_, [&](const Version& each) { return each.first_position > first_position; });
  return later == versions_.begin() ? *later : *(later - 1);
}

Result<std::shared_ptr<const Table>> WatchedTable::read(const TablePath& file) {
  VARPULIS_TRY(std::string bytes, bytes_of(file));
  return Table::read(std::move(bytes), file);
}

std::optional<WatchedTable::Stamp> WatchedTable::stamp(const std::string& path) {
  const auto [status, error] = os::status(path);
  if (error) return std::nullopt;
  return Stamp{.device = status.id.device, .file = status.id.number, .size = status.size, .changed = status.modified};
}

Result<std::shared_ptr<const Table>> WatchedTable::read_needed() const {
  VARPULIS_TRY(std::shared_ptr<const Table> table, read(file_));
  for (const auto& [key, fields] : needed_) { VARPULIS_CHECK(table->check_columns(key, fields)); }
  return table;
}

void WatchedTable::look(std::uint64_t first_position) {
  const std::optional<Stamp> now = stamp(file_.path);
  const bool is_first = versions_.empty();
  if (!is_first && now == seen_) return;
  if (!is_first && now) {
    const std::int64_t age = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count() - now->changed;
    if (age >= 0 && age < settled_after.count()) return;
  }
  Result<std::shared_ptr<const Table>> table = read_needed();
  if (!is_first && stamp(file_.path) != now) return;  // it changed meanwhile: looked at again with the next epoch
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
