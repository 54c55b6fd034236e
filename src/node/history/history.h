#pragma once
// What one of several coordinators keeps beside the directory, so that it is there whichever of them leads.
#include "alerts/alert_file.h"
#include "alerts/alert_store.h"
#include "hosting/work_queue.h"
#include "journal/object_store.h"
#include "node/history/audit_replica.h"
#include "node/history/mirror.h"
#include "node/history/model_shelf.h"
#include "node/history/shared_log.h"
#include "node/history/sign_in_shelf.h"

namespace varpulis::node {

/// For the life of the process; a leader works with it through a HistoryTerm. Any thread.
class History {
 public:
  /// Both outlive it.
  History(cluster::KeyValues& keys, cluster::Scheduler& scheduler, MirrorOptions options);

  /// Stops one mirror early, so that the timeouts of their last calls overlap.
  ~History() { alert_mirror_.stop(); }
  void start();
  /// Why this coordinator's files are not up to date; empty: they were a moment ago.
  [[nodiscard]] std::string trouble() const;

 private:
  friend class HistoryTerm;

  cluster::Scheduler& scheduler_;
  const MirrorOptions options_;
  alerts::AlertFile alerts_;
  AuditReplica audit_;
  Mirror alert_mirror_, audit_mirror_;
  const std::unique_ptr<journal::ObjectStore> models_, sign_in_;
  const std::shared_ptr<journal::ObjectStore> health_;
};

/// The History, as the leader reads and writes it.
/// Any thread; all but look_after() waits for etcd. What was added without an error survives this machine.
class HistoryTerm final : public alerts::Replication {
 public:
  /// Of compressed alerts. Beyond it workers hold theirs back: etcd has the directory too, and must not run full.
  static constexpr std::int64_t alert_bytes_per_s = std::int64_t{1} << 20U, alert_burst_bytes = 8 * alert_bytes_per_s;

  /// All outlive it.
  struct Parts {
    History& history;
    const tenancy::Directory& directory;
    ModelShelf::PathOf path_of;
    std::uint64_t term = 0;
    std::function<bool()> goes_on;
  };
  /// From then on earlier leaders add nothing, and the files of all models are here.
  [[nodiscard]] static Result<std::unique_ptr<HistoryTerm>> begin(const Parts& parts);
  ~HistoryTerm() override;
  HistoryTerm(const HistoryTerm&) = delete;
  HistoryTerm& operator=(const HistoryTerm&) = delete;

  [[nodiscard]] Result<void> add(const std::vector<tenancy::AuditEntry>& entries);
  [[nodiscard]] Result<tenancy::AuditPage> read_audit(const tenancy::AuditFilter& filter, std::size_t entries_max,
                                                      std::string_view from);

  [[nodiscard]] Result<void> add(const alerts::AlertChange& change) override;
  [[nodiscard]] Result<void> await_alerts() override;
  [[nodiscard]] alerts::AlertFile& alerts() override { return history_.alerts_; }

  [[nodiscard]] ModelShelf& models() { return models_; }
  [[nodiscard]] SignInShelf& sign_in() { return sign_in_; }
  [[nodiscard]] std::shared_ptr<journal::ObjectStore> health() const { return history_.health_; }

  /// Now and then, on one thread.
  void look_after();

 private:
  explicit HistoryTerm(const Parts& parts);
  [[nodiscard]] Result<void> open(const ModelShelf::PathOf& path_of);
  /// Tries again for a moment, as long as it is `unavailable`.
  [[nodiscard]] Result<void> insist(const std::function<Result<void>()>& attempt, std::int64_t patience);

  History& history_;
  const tenancy::Directory& directory_;
  const std::function<bool()> goes_on_;
  LogWriter alert_writer_, audit_writer_;
  ModelShelf models_;
  SignInShelf sign_in_;
  std::int64_t swept_at_;
  Mutex mutex_;
  std::int64_t alerts_paid_at_ VARPULIS_GUARDED_BY(mutex_) = INT64_MIN;  // when those so far are within the rate
  hosting::WorkQueue work_{1};                                           // last, as it ends after all that waits
};

}  // namespace varpulis::node
