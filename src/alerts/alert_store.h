#pragma once
// The alerts of all tenants, for so many days and up to a size.
#include <atomic>

#include "alerts/alert_file.h"
#include "alerts/open_alerts.h"
#include "alerts/restored_silences.h"
#include "base/clock.h"
#include "hosting/alert_cache.h"
#include "hosting/alert_queue.h"
#include "hosting/work_queue.h"

namespace varpulis::alerts {

/// Applies changes to the AlertFile of every coordinator. Thread-safe; calls block.
class Replication {
 public:
  virtual ~Replication() = default;
  [[nodiscard]] virtual Result<void> add(const AlertChange& change) = 0;
  /// Waits until alerts() has all that was added.
  [[nodiscard]] virtual Result<void> await_alerts() = 0;
  /// The local replica, for reading.
  [[nodiscard]] virtual AlertFile& alerts() = 0;
};

/// The alerts of local pipelines stay queued until they are durable. Any thread.
class AlertStore final : public hosting::AlertOutlet {
 public:
  static constexpr std::uint64_t memory_bytes_max = std::uint64_t{16} << 20U;  // of a tenant, without a folder
  static constexpr std::size_t silences_max = 1'000;                           // active ones of a tenant
  static constexpr std::size_t sent_groups_max = 10'000;                       // of a pipeline, in a view

  struct Options {
    std::string folder;  // empty: in memory
    std::int64_t days = 0;
    std::uint64_t bytes_max = 0;     // of a tenant
    Replication* history = nullptr;  // of one of several coordinators, which has the file; it outlives the store
  };
  /// Both outlive it.
  AlertStore(const tenancy::Directory& directory, Clock& clock, Options options);
  /// Loads the silences. Called before any pipeline runs; links to alerts begin with `server_url`.
  void start(std::string server_url);

  void add(hosting::Alerts alerts) override;
  void flush() override { write(true); }
  [[nodiscard]] const hosting::AlertQueue& queue() const override { return queue_; }
  [[nodiscard]] std::shared_ptr<hosting::AlertCache> cache() const override { return cache_; }
  /// From a worker. Waits until they are durable. After an error, the worker has to send them again.
  [[nodiscard]] Result<void> take(std::vector<hosting::Alerts> all);

  using Found = AlertFile::Found;
  /// With all that was added before. Alerts of programs that are gone may still be among them.
  [[nodiscard]] Result<Found> search(const std::string& tenant, const AlertQuery& query);
  [[nodiscard]] Result<std::optional<StoredAlert>> find(const std::string& tenant, std::int64_t number);
  /// Likewise for any other query. Returns T() if nothing was ever stored.
  template <typename T>
  [[nodiscard]] Result<T> read(const std::function<Result<T>(AlertTable& table)>& query) {
    VARPULIS_CHECK(settle());
    return file_.read(query);
  }
  /// The number of the last one; 0: there is none. Does not wait.
  [[nodiscard]] std::int64_t newest(const std::string& tenant) const { return file_.newest(tenant); }
  /// Of one tenant, or of all if `tenant` is empty. Omits pipelines without any. Does not wait.
  [[nodiscard]] std::vector<OpenAlerts> open_alerts(const std::string& tenant = {}) const;
  /// Whether open_alerts() may miss some: the store is failing, or has lost alerts in the last 15 minutes. Does not wait.
  [[nodiscard]] bool is_incomplete(const std::string& tenant) const;
  /// Changes whenever the tenant's alerts, their states or its silences do. Does not wait.
  [[nodiscard]] std::uint64_t revision(const std::string& tenant) const;
  [[nodiscard]] const Options& options() const { return options_; }

  // alert_store_lifecycle.cpp. Changes are durable when the call returns.
  /// Sets the time of the action, and returns the number of alerts changed.
  [[nodiscard]] Result<std::int64_t> advance(Transition transition);
  /// The active ones.
  [[nodiscard]] Result<std::vector<hosting::Silence>> silences(const std::string& tenant);
  [[nodiscard]] Result<void> add_silence(hosting::Silence silence);
  /// Returns what it removed.
  [[nodiscard]] Result<std::optional<hosting::Silence>> remove_silence(const std::string& tenant,
                                                                       const std::string& id);
  [[nodiscard]] Result<AlertBatch> export_alerts(const ExportQuery& query);
  /// For a move.
  [[nodiscard]] Result<void> import_alerts(AlertBatch batch);
  /// For a backup: imports only the silences that choose_silences() selects, and returns its notes.
  [[nodiscard]] Result<std::vector<std::string>> restore_alerts(AlertBatch batch, const RestoreScope& scope);
  /// While the result lives, alerts outlast their pipeline, so that a restore can replace it.
  [[nodiscard]] std::shared_ptr<const void> retain_removed_pipelines();

  // alert_store_views.cpp
  [[nodiscard]] Result<hosting::AlertView> view_for(const std::string& worker,
                                                    const hosting::AlertViewRequest& request);
  /// Waits a few seconds for the workers to confirm the current silences. Returns how many have not.
  [[nodiscard]] std::size_t await_workers(std::vector<std::string> workers);

  /// About once a second: has what is too old removed, and what belongs to programs that are gone. Gives a sentence
  /// for the operator, or an empty text.
  [[nodiscard]] std::string look_after();

 private:
  struct Version {
    std::shared_ptr<const tenancy::Program> program;
    std::uint64_t number = 0;
  };

  /// 0: the pipeline does not exist.
  [[nodiscard]] std::uint64_t current_version(std::string_view program_id);
  /// Omits the alerts that are not to be stored.
  [[nodiscard]] AlertChange change_that_adds(std::vector<hosting::Alerts> all);
  [[nodiscard]] AlertChange empty_change() const { return {.date = clock_.date(), .bytes_max = options_.bytes_max}; }
  [[nodiscard]] Result<void> make(const AlertChange& change);
  /// Writes the queued alerts. Syncs and acknowledges them if `syncs`, or if they have become many.
  void write(bool syncs);
  [[nodiscard]] Result<void> write_queued(bool syncs) VARPULIS_REQUIRES(writing_);
  [[nodiscard]] Result<void> settle();
  [[nodiscard]] Result<void> sweep();
  void tell(std::string text);
  void note_write(const Result<void>& written);
  void note_loss(const std::string& tenant);
  [[nodiscard]] Result<void> make_durable(const AlertChange& change);
  [[nodiscard]] Result<void> write_import(AlertBatch batch) VARPULIS_REQUIRES(editing_);
  [[nodiscard]] Result<void> check_silence_limit(const std::string& tenant, const std::vector<hosting::Silence>& added);
  [[nodiscard]] Result<void> refresh_cache();
  [[nodiscard]] Result<hosting::AlertView> view(const hosting::AlertViewRequest& request);
  [[nodiscard]] Result<std::vector<catalog::SentAlertGroup>> sent_groups(const tenancy::Program& program);

  const tenancy::Directory& directory_;
  Clock& clock_;
  const Options options_;
  const std::unique_ptr<AlertFile> own_file_;  // null: the history has it
  AlertFile& file_;
  const std::shared_ptr<hosting::AlertCache> cache_ = std::make_shared<hosting::AlertCache>();
  const std::int64_t created_at_ = clock_.date();  // distinguishes its revisions from those of other leaders

  Mutex editing_;  // serializes changes that depend on a read; taken first
  std::weak_ptr<const void> retainers_ VARPULIS_GUARDED_BY(editing_);
  Mutex refreshing_;  // taken before writing_

  hosting::AlertQueue queue_;
  Mutex writing_;                                                 // taken before mutex_
  std::size_t unsynced_bytes_ VARPULIS_GUARDED_BY(writing_) = 0;  // written, but not acknowledged

  mutable Mutex mutex_;
  std::map<std::string, Version> versions_ VARPULIS_GUARDED_BY(mutex_);
  std::string trouble_ VARPULIS_GUARDED_BY(mutex_);
  std::optional<std::int64_t> told_at_ VARPULIS_GUARDED_BY(mutex_);
  std::string server_url_ VARPULIS_GUARDED_BY(mutex_);
  std::map<std::string, std::string> worker_silences_ VARPULIS_GUARDED_BY(mutex_);  // the version that each has
  std::atomic<bool> is_loaded_ = false;
  std::map<std::string, std::int64_t> lost_at_ VARPULIS_GUARDED_BY(mutex_);  // by tenant
  std::atomic<bool> has_write_failed_ = false, has_sweep_failed_ = false;
  std::atomic<bool> is_sweeping_ = false, is_write_due_ = false;

  hosting::WorkQueue work_{1};  // last, as it ends after all that waits
};

/// What stored alerts are called in routes and links.
/// It has a mark of the tenant, so that a link which reaches another one finds nothing, and no other alert.
[[nodiscard]] std::string alert_id(std::string_view tenant, std::int64_t number);
/// None: it is no id of this tenant.
[[nodiscard]] std::optional<std::int64_t> alert_number(std::string_view tenant, std::string_view id);

}  // namespace varpulis::alerts
