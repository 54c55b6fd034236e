#pragma once
// The History, as the coordinator that leads reads and writes it.
#include "hosting/work_queue.h"
#include "server/history/history.h"
#include "server/history/log_writer.h"
#include "server/history/model_shelf.h"
#include "server/history/sign_in_shelf.h"

namespace varpulis::server {

/// Any thread; all but look_after() waits for etcd. What was added without an error survives this machine.
class HistoryTerm {
 public:
  /// Of compressed alerts. Beyond it workers hold theirs back: etcd has the directory too, and must not run full.
  static constexpr std::int64_t alert_bytes_per_s = std::int64_t{1} << 20U, alert_burst_bytes = 8 * alert_bytes_per_s;

  /// All outlive it.
  struct Parts {
    History& history;
    const tenancy::Directory& directory;
    const TenantFiles& files;
    std::uint64_t term = 0;
    std::function<bool()> goes_on;
  };
  /// From then on earlier leaders add nothing, and the files of all models are here.
  [[nodiscard]] static Result<std::unique_ptr<HistoryTerm>> begin(const Parts& parts);
  ~HistoryTerm();
  HistoryTerm(const HistoryTerm&) = delete;
  HistoryTerm& operator=(const HistoryTerm&) = delete;

  [[nodiscard]] Result<void> add(const std::vector<tenancy::AuditEntry>& entries);
  [[nodiscard]] Result<tenancy::AuditPage> read_audit(const tenancy::AuditFilter& filter, std::size_t entries_max,
                                                      std::string_view from);

  [[nodiscard]] Result<void> add(const AlertChange& change);
  /// Waits until alerts() has all that was added.
  [[nodiscard]] Result<void> await_alerts();
  /// To be read.
  [[nodiscard]] AlertFile& alerts() { return history_.alerts_; }

  [[nodiscard]] ModelShelf& models() { return models_; }
  [[nodiscard]] SignInShelf& sign_in() { return sign_in_; }

  /// Now and then, on one thread.
  void look_after();

 private:
  explicit HistoryTerm(const Parts& parts);
  [[nodiscard]] Result<void> open(const TenantFiles& files);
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

}  // namespace varpulis::server
