#pragma once
// Keeps the replica of one coordinator up to date with a SharedLog, whether it leads or not.
#include <atomic>

#include "base/mutex.h"
#include "cluster/replica.h"
#include "node/background_thread.h"
#include "node/context.h"
#include "node/history/handover.h"

namespace varpulis::node {

struct MirrorOptions {
  std::string folder;  // the --state-dir
  /// Of the newest records of a log, which etcd keeps for a day. Who has missed more gets a copy.
  std::uint64_t kept_bytes = 0;
  /// For so long a leader waits for the offer of a copy; then it goes on without what it lacks.
  std::int64_t patience = 0;
  Log tell;
};

/// Any thread.
class Mirror {
 public:
  struct Subject {
    std::string name;   // of keys and folders
    std::string title;  // for people
  };
  /// All outlive it.
  Mirror(cluster::KeyValues& keys, cluster::Scheduler& scheduler, cluster::Replica& replica, Subject subject,
         const MirrorOptions& options);

  ~Mirror() { stop(); }
  void start();
  /// Does not wait for the threads; the destructor does.
  void stop();
  /// Something was appended.
  void wake() { woken_->raise(); }
  void set_leading(bool leads) { leads_ = leads; }

  [[nodiscard]] SharedLog& log() { return log_; }
  /// Makes sure that there is a log. Waits.
  [[nodiscard]] Result<void> found();
  /// Waits until the replica has all that was appended before. Errors: `unavailable`, also while it waits for a copy.
  [[nodiscard]] Result<void> catch_up();
  /// Why the replica is not up to date; empty: it was a moment ago.
  [[nodiscard]] std::string trouble() const;

 private:
  struct Standing {
    SharedLog::Head head;
    std::uint64_t number = 0;  // as in Replica::Place
    bool needs_copy = false;
  };

  void keep_following();
  void keep_giving();
  [[nodiscard]] Result<void> take_turn();
  [[nodiscard]] Result<Standing> follow();
  [[nodiscard]] Result<Standing> follow(SharedLog::Head head) VARPULIS_REQUIRES(replica_mutex_);
  /// The log goes on from this replica, which is said to have all up to `number`.
  [[nodiscard]] Result<void> adopt(SharedLog::Head& head, std::uint64_t number) VARPULIS_REQUIRES(replica_mutex_);
  [[nodiscard]] Result<void> install(const SharedLog::Head& head, const std::string& fresh)
      VARPULIS_REQUIRES(replica_mutex_);
  [[nodiscard]] Result<void> fetch_copy();
  [[nodiscard]] Result<void> give_up();
  [[nodiscard]] Result<void> trim(const Standing& standing);
  [[nodiscard]] Handover handover(BackgroundThread& thread);
  [[nodiscard]] std::string work_folder(std::string_view purpose) const;
  void set_trouble(std::string trouble);

  cluster::Scheduler& scheduler_;
  cluster::Replica& replica_;
  const Subject subject_;
  const MirrorOptions& options_;
  const std::string name_;  // in handovers
  SharedLog log_;
  const std::shared_ptr<cluster::Signal> woken_;
  std::atomic<bool> leads_ = false, is_copy_wanted_ = false;
  std::atomic<std::int64_t> busy_since_ = INT64_MAX;  // with following
  // Of the thread that follows.
  std::optional<std::int64_t> unanswered_since_;
  std::int64_t trimmed_at_ = 0;

  Mutex replica_mutex_;
  mutable Mutex mutex_;
  std::string trouble_ VARPULIS_GUARDED_BY(mutex_) = "not yet synchronized with etcd";
  BackgroundThread follower_{scheduler_}, giver_{scheduler_};
};

}  // namespace varpulis::node
