#pragma once
// A disk in memory that does what real ones do when it matters: what was not synced is gone after a power failure, or partly there. The same for
// the same seed.
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "journal/disk.h"

namespace varpulis::journal::testing {

class Random {
 public:
  explicit Random(std::uint64_t seed) : state_(seed) {}
  std::uint64_t next() {
    std::uint64_t z = state_ += 0x9E3779B97F4A7C15ULL;
    z = (z ^ (z >> 30U)) * 0xBF58476D1CE4E5B9ULL;
    z = (z ^ (z >> 27U)) * 0x94D049BB133111EBULL;
    return z ^ (z >> 31U);
  }
  std::uint64_t below(std::uint64_t bound) { return next() % bound; }
  bool one_in(std::uint64_t n) { return below(n) == 0; }

 private:
  std::uint64_t state_;
};

class MemoryDisk final : public Disk {
 public:
  static constexpr std::size_t sector_bytes = 512;

  explicit MemoryDisk(std::uint64_t seed, std::uint64_t room_bytes = std::uint64_t{1} << 40U) : random_(seed), room_bytes_(room_bytes) {}

  /// The so-many-th call from now on does not return properly, nor does any after it, until lose_power() or end_process().
  void stop_after(std::uint64_t calls) {
    const MutexLock lock(mutex_);
    stop_at_ = calls_ + calls;
  }
  /// The so-many-th call from now on fails, if it changes something.
  void fail_after(std::uint64_t calls) {
    const MutexLock lock(mutex_);
    fail_at_ = calls_ + calls;
  }
  void set_short_writes(bool short_writes) {
    const MutexLock lock(mutex_);
    short_writes_ = short_writes;
  }
  /// Something that was asked for has not been done.
  [[nodiscard]] bool has_failed() const {
    const MutexLock lock(mutex_);
    return has_failed_;
  }
  [[nodiscard]] std::uint64_t calls() const {
    const MutexLock lock(mutex_);
    return calls_;
  }

  /// The machine starts again. Of what was not synced, any sector is there or not, and of names the changes up to some moment. Files that are open
  /// can't be used any more.
  void lose_power();
  /// The process starts again: what was written is there, and what is not on the disk may still get lost.
  void end_process();

  Result<std::unique_ptr<File>> create(const std::string& path) override;
  Result<std::unique_ptr<File>> open(const std::string& path) override;
  Result<void> rename(const std::string& from, const std::string& to) override;
  Result<void> remove(const std::string& path) override;
  Result<void> make_folder(const std::string& folder) override;
  Result<void> sync_folder(const std::string& folder) override;
  Result<std::vector<std::string>> list(const std::string& folder) override;
  Result<Locked> lock(const std::string& path) override;
  Result<std::uint64_t> free_bytes(const std::string& folder) override;

  /// What is in a file now; made where there is none. For tests that damage it.
  std::string& bytes(const std::string& path);

 private:
  friend class MemoryFile;
  friend class MemoryLock;
  struct Content {
    std::string now;
    std::string on_disk;
    std::vector<bool> is_unsynced;  // by sector
    void touch(std::uint64_t offset, std::uint64_t size);
    void put_on_disk(std::size_t sector);
  };
  using Names = std::map<std::string, std::shared_ptr<Content>>;
  struct Change {
    std::string name;
    std::shared_ptr<Content> content;  // null: the name is gone
    std::string old_name;              // gone with it
  };
  enum class Fate { fine, fails, stops, dead };

  Fate next_call(std::uint64_t life, bool changes) VARPULIS_REQUIRES(mutex_);
  /// An error where the call is not to be done.
  Result<void> check_call(std::uint64_t life, bool changes) VARPULIS_REQUIRES(mutex_);
  void change(Change change) VARPULIS_REQUIRES(mutex_);
  static void apply(Names& names, const Change& change);
  void start_again() VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] std::uint64_t taken() const VARPULIS_REQUIRES(mutex_);

  mutable Mutex mutex_;
  Random random_ VARPULIS_GUARDED_BY(mutex_);
  std::uint64_t room_bytes_;
  std::uint64_t life_ VARPULIS_GUARDED_BY(mutex_) = 0;  // files and locks of an earlier one are dead
  std::uint64_t calls_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t stop_at_ VARPULIS_GUARDED_BY(mutex_) = UINT64_MAX;
  std::uint64_t fail_at_ VARPULIS_GUARDED_BY(mutex_) = UINT64_MAX;
  bool has_stopped_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool has_failed_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool short_writes_ VARPULIS_GUARDED_BY(mutex_) = false;
  Names names_ VARPULIS_GUARDED_BY(mutex_);
  Names names_on_disk_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<Change> changes_ VARPULIS_GUARDED_BY(mutex_);  // of names, since the folder was synced
  std::map<std::string, std::uint64_t> locks_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::journal::testing
