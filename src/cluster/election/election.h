#pragma once
// Which coordinator leads. The leader writes the lease again and again; the others take it when they have seen it
// unchanged for its duration, each by its own clock. That keeps two leaders rare; terms (etcd_store.h) make them harmless.
#include <atomic>

#include "base/mutex.h"
#include "cluster/election/lease.h"

namespace varpulis::cluster {

/// Any thread.
class Election {
 public:
  struct Options {
    std::string name, url;  // of this coordinator
    std::int64_t duration = 5 * ns_per_s;
    /// Whether the coordinator at that URL refuses connections. Must not wait, and may be null.
    std::function<bool(const std::string& url)> is_closed = nullptr;
  };
  /// Both outlive it, and it outlives the threads of the scheduler.
  Election(Lease& lease, Scheduler& scheduler, Options options);

  void start();
  /// Frees the lease if this coordinator has it, and waits for that; it does not stand again.
  void stop();
  /// Frees it likewise, without waiting, and leaves it to the others for a while.
  void resign();

  /// The number of the stretch in which this coordinator has led without a gap, from 1; 0: it does not lead.
  [[nodiscard]] std::uint64_t tenure() const;
  /// For how many ns the previous leader had been silent when this one took its lease; 0: the lease was free.
  [[nodiscard]] std::int64_t vacancy() const { return vacancy_; }
  struct Standing {
    Lease::Record leader = {};  // without a holder: there is none, or its lease has run out as far as is known here
    std::string trouble = {};   // why the lease cannot be read or written
  };
  [[nodiscard]] Standing standing() const;

 private:
  /// Of this process, or of the one before it.
  [[nodiscard]] bool is_own(const Lease::Record& record) const {
    return record.holder == options_.name && record.url == options_.url;
  }
  void keep_standing();
  [[nodiscard]] Result<void> stand();
  [[nodiscard]] Result<void> claim(Lease::Record record);
  void release();
  void note(Lease::Record record);

  Lease& lease_;
  Scheduler& scheduler_;
  const Options options_;
  const std::shared_ptr<Signal> woken_, ended_;
  std::atomic<bool> has_started_ = false, ends_ = false, resigns_ = false;
  std::atomic<std::int64_t> vacancy_ = 0;

  mutable Mutex mutex_;
  Lease::Record seen_ VARPULIS_GUARDED_BY(mutex_);
  std::int64_t seen_since_ VARPULIS_GUARDED_BY(mutex_) = 0;
  bool is_holder_closed_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::int64_t leads_until_ VARPULIS_GUARDED_BY(mutex_) = INT64_MIN;
  std::int64_t abstains_until_ VARPULIS_GUARDED_BY(mutex_) = INT64_MIN;
  std::uint64_t tenures_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::string trouble_ VARPULIS_GUARDED_BY(mutex_) = "the lease has not been read yet";
};

}  // namespace varpulis::cluster
