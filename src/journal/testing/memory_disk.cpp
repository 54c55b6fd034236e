#include "journal/testing/memory_disk.h"

#include <fmt/format.h>

namespace varpulis::journal::testing {

class MemoryFile final : public File {
 public:
  MemoryFile(MemoryDisk& disk, std::string path, std::shared_ptr<MemoryDisk::Content> content)
      : disk_(disk), path_(std::move(path)), content_(std::move(content)), life_(disk.life_) {}

  Result<std::size_t> read(std::uint64_t offset, std::span<char> into) override {
    const MutexLock lock(disk_.mutex_);
    VARPULIS_CHECK(disk_.check_call(life_, false));
    const std::string& bytes = content_->now;
    if (offset >= bytes.size()) return std::size_t{0};
    return bytes.copy(into.data(), into.size(), offset);
  }
  Result<std::size_t> write(std::uint64_t offset, std::string_view bytes) override {
    const MutexLock lock(disk_.mutex_);
    const MemoryDisk::Fate fate = disk_.next_call(life_, true);
    if (fate == MemoryDisk::Fate::dead) return failed("write");
    std::size_t size = bytes.size();
    if (fate != MemoryDisk::Fate::fine) size = disk_.random_.below(size + 1);
    else if (disk_.short_writes_ && disk_.random_.one_in(3)) size = 1 + disk_.random_.below(size);
    put(offset, bytes.substr(0, size));
    if (fate != MemoryDisk::Fate::fine) return failed("write");
    return size;
  }
  Result<void> sync() override {
    const MutexLock lock(disk_.mutex_);
    const MemoryDisk::Fate fate = disk_.next_call(life_, true);
    if (fate == MemoryDisk::Fate::stops || fate == MemoryDisk::Fate::dead) return failed("sync");
    for (std::size_t sector = 0; sector < content_->is_unsynced.size(); ++sector) {
      if (!content_->is_unsynced[sector]) continue;
      if (fate == MemoryDisk::Fate::fine || disk_.random_.one_in(2)) content_->put_on_disk(sector);
      // After a failure, too: the system believes that it has done what it could.
      content_->is_unsynced[sector] = false;
    }
    if (fate != MemoryDisk::Fate::fine) return failed("sync");
    content_->on_disk.resize(content_->now.size());
    return {};
  }
  Result<void> reserve(std::uint64_t bytes) override {
    const MutexLock lock(disk_.mutex_);
    VARPULIS_CHECK(disk_.check_call(life_, true));
    std::string& now = content_->now;
    if (bytes <= now.size()) return {};
    if (disk_.taken() + bytes - now.size() > disk_.room_bytes_) return Error(ErrorCode::limit_exceeded, fmt::format("no room for {}", path_));
    now.resize(bytes);
    return {};
  }
  Result<std::uint64_t> size() override {
    const MutexLock lock(disk_.mutex_);
    VARPULIS_CHECK(disk_.check_call(life_, false));
    return std::uint64_t{content_->now.size()};
  }

 private:
  [[nodiscard]] Error failed(std::string_view what) const { return Error(ErrorCode::io, fmt::format("cannot {} {}", what, path_)); }
  void put(std::uint64_t offset, std::string_view bytes) VARPULIS_REQUIRES(disk_.mutex_) {
    std::string& now = content_->now;
    if (now.size() < offset + bytes.size()) now.resize(offset + bytes.size());
    now.replace(offset, bytes.size(), bytes);
    content_->touch(offset, bytes.size());
    // The system writes when it likes, too.
    for (std::uint64_t n = disk_.random_.below(3); n > 0; --n) {
      const std::size_t sector = disk_.random_.below(content_->is_unsynced.size() + 1);
      if (sector < content_->is_unsynced.size() && content_->is_unsynced[sector]) {
        content_->put_on_disk(sector);
        content_->is_unsynced[sector] = false;
      }
    }
  }

  MemoryDisk& disk_;
  std::string path_;
  std::shared_ptr<MemoryDisk::Content> content_;
  std::uint64_t life_;
};

class MemoryLock final : public Lock {
 public:
  MemoryLock(MemoryDisk& disk, std::string path) : disk_(disk), path_(std::move(path)), life_(disk.life_) {}
  ~MemoryLock() override {
    const MutexLock lock(disk_.mutex_);
    if (life_ == disk_.life_) disk_.locks_.erase(path_);
  }

 private:
  MemoryDisk& disk_;
  std::string path_;
  std::uint64_t life_;
};

void MemoryDisk::Content::touch(std::uint64_t offset, std::uint64_t size) {
  if (size == 0) return;
  const std::size_t end = (offset + size + sector_bytes - 1) / sector_bytes;
  if (is_unsynced.size() < end) is_unsynced.resize(end);
  for (std::size_t sector = offset / sector_bytes; sector < end; ++sector) is_unsynced[sector] = true;
}

void MemoryDisk::Content::put_on_disk(std::size_t sector) {
  const std::size_t begin = sector * sector_bytes;
  const std::size_t end = std::min(begin + sector_bytes, now.size());
  if (begin >= end) return;
  if (on_disk.size() < end) on_disk.resize(end);
  on_disk.replace(begin, end - begin, now, begin, end - begin);
}

MemoryDisk::Fate MemoryDisk::next_call(std::uint64_t life, bool changes) {
  if (has_stopped_ || life != life_) return Fate::dead;
  ++calls_;
  if (calls_ >= stop_at_) {
    has_stopped_ = has_failed_ = true;
    return Fate::stops;
  }
  if (calls_ >= fail_at_ && changes) {
    fail_at_ = UINT64_MAX;
    has_failed_ = true;
    return Fate::fails;
  }
  return Fate::fine;
}

Result<void> MemoryDisk::check_call(std::uint64_t life, bool changes) {
  if (next_call(life, changes) == Fate::fine) return {};
  return Error(ErrorCode::io, "the disk does not answer");
}

void MemoryDisk::apply(Names& names, const Change& change) {
  if (!change.old_name.empty()) names.erase(change.old_name);
  if (change.content) names[change.name] = change.content;
  else names.erase(change.name);
}

void MemoryDisk::change(Change change) {
  apply(names_, change);
  changes_.push_back(std::move(change));
}

void MemoryDisk::start_again() {
  ++life_;
  locks_.clear();
  has_stopped_ = has_failed_ = false;
  stop_at_ = fail_at_ = UINT64_MAX;
}

void MemoryDisk::end_process() {
  const MutexLock lock(mutex_);
  start_again();
}

void MemoryDisk::lose_power() {
  const MutexLock lock(mutex_);
  start_again();
  const std::uint64_t done = random_.below(changes_.size() + 1);
  for (std::size_t i = 0; i < done; ++i) apply(names_on_disk_, changes_[i]);
  changes_.clear();
  names_ = names_on_disk_;
  for (auto& [name, content] : names_) {
    for (std::size_t sector = 0; sector < content->is_unsynced.size(); ++sector) {
      if (content->is_unsynced[sector] && random_.one_in(2)) content->put_on_disk(sector);
    }
    content->is_unsynced.clear();
    if (content->on_disk.size() < content->now.size() && random_.one_in(2)) content->on_disk.resize(content->now.size());
    content->now = content->on_disk;
  }
}

std::uint64_t MemoryDisk::taken() const {
  std::uint64_t taken = 0;
  for (const auto& [name, content] : names_) taken += content->now.size();
  return taken;
}

Result<std::unique_ptr<File>> MemoryDisk::create(const std::string& path) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check_call(life_, true));
  change({.name = path, .content = std::make_shared<Content>(), .old_name = {}});
  return std::unique_ptr<File>(std::make_unique<MemoryFile>(*this, path, names_[path]));
}

Result<std::unique_ptr<File>> MemoryDisk::open(const std::string& path) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check_call(life_, false));
  const auto found = names_.find(path);
  if (found == names_.end()) return Error(ErrorCode::not_found, fmt::format("there is no {}", path));
  return std::unique_ptr<File>(std::make_unique<MemoryFile>(*this, path, found->second));
}

Result<void> MemoryDisk::rename(const std::string& from, const std::string& to) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check_call(life_, true));
  const auto found = names_.find(from);
  if (found == names_.end()) return Error(ErrorCode::not_found, fmt::format("there is no {}", from));
  change({.name = to, .content = found->second, .old_name = from});
  return {};
}

Result<void> MemoryDisk::remove(const std::string& path) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check_call(life_, true));
  if (!names_.contains(path)) return Error(ErrorCode::not_found, fmt::format("there is no {}", path));
  change({.name = path, .content = nullptr, .old_name = {}});
  return {};
}

Result<void> MemoryDisk::make_folder(const std::string&) {
  const MutexLock lock(mutex_);
  return check_call(life_, true);
}

Result<void> MemoryDisk::sync_folder(const std::string&) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check_call(life_, true));
  changes_.clear();
  names_on_disk_ = names_;
  return {};
}

Result<std::vector<std::string>> MemoryDisk::list(const std::string& folder) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check_call(life_, false));
  std::vector<std::string> names;
  for (const auto& [name, content] : names_) {
    if (name.starts_with(folder + "/")) names.push_back(name.substr(folder.size() + 1));
  }
  return names;
}

Result<Disk::Locked> MemoryDisk::lock(const std::string& path) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check_call(life_, true));
  if (!locks_.emplace(path, life_).second) return Locked{.lock = nullptr, .holder = 1};
  return Locked{.lock = std::make_unique<MemoryLock>(*this, path)};
}

Result<std::uint64_t> MemoryDisk::free_bytes(const std::string&) {
  const MutexLock lock(mutex_);
  VARPULIS_CHECK(check_call(life_, false));
  const std::uint64_t taken_bytes = taken();
  return room_bytes_ - std::min(room_bytes_, taken_bytes);
}

std::string& MemoryDisk::bytes(const std::string& path) {
  const MutexLock lock(mutex_);
  std::shared_ptr<Content>& content = names_[path];
  if (!content) content = std::make_shared<Content>();
  names_on_disk_[path] = content;
  return content->now;
}

}  // namespace varpulis::journal::testing
