#pragma once
// Saves the health history of all pipelines, for the next start or the next leader.
#include <atomic>
#include <memory>
#include <string>

#include "base/mutex.h"
#include "hosting/work_queue.h"
#include "journal/object_store.h"
#include "server/known_numbers.h"
#include "tenancy/directory.h"

namespace varpulis::server {

class HealthHistoryStore {
 public:
  static constexpr std::int64_t interval_min = Cadence::limit_min / 2;  // so a silence is saved before it is an issue
  static constexpr std::int64_t bytes_per_s = 10'000;                   // lengthens the interval, to spare etcd
  static constexpr std::size_t bytes_max = std::size_t{8} << 20U;

  /// All outlive it.
  HealthHistoryStore(const tenancy::Directory& directory, KnownNumbers& numbers, Clock& clock)
      : directory_(directory), numbers_(numbers), clock_(clock) {}

  /// Loads the history, before the first sample. After an error, it starts empty and is still saved.
  /// Without this call, nothing is saved.
  [[nodiscard]] Result<void> open(std::shared_ptr<journal::ObjectStore> objects);
  /// Once per second, on one thread. Does not block. Returns a warning for the log, or an empty string.
  [[nodiscard]] std::string poll();

 private:
  [[nodiscard]] Result<void> save();

  const tenancy::Directory& directory_;
  KnownNumbers& numbers_;
  Clock& clock_;
  std::shared_ptr<journal::ObjectStore> objects_;
  std::atomic<std::int64_t> due_at_ = 0;  // INT64_MAX during a save

  // Only `work_` uses these two.
  std::string saved_;
  bool is_failing_ = false;

  Mutex mutex_;
  std::string warning_ VARPULIS_GUARDED_BY(mutex_);
  hosting::WorkQueue work_{1};  // last, because its destructor waits for the save
};

}  // namespace varpulis::server
