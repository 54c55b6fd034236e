#pragma once
// The file `alerts.db`, changed in steps that give the same at every coordinator.
#include <functional>
#include <span>

#include "alerts/alert_table.h"
#include "alerts/open_alerts.h"
#include "base/mutex.h"
#include "cluster/replica.h"
#include "tenancy/directory.h"

namespace varpulis::alerts {

/// Part of the format of SharedLog: new members go to the end.
struct AlertChange {
  struct Addition {
    std::string tenant;
    std::uint64_t version = 0;  // of the program
    hosting::Alerts alerts;
  };

  std::int64_t date = 0;
  std::uint64_t bytes_max = 0;  // of a tenant
  std::vector<Addition> additions = {};
  std::vector<std::string> gone_programs = {}, gone_tenants = {};
  std::vector<std::string> outgrown_tenants = {};  // which have too much, or alerts from before `stored_since`
  std::int64_t stored_since = INT64_MIN;
  bool evicts = false;  // one of `outgrown_tenants` has too much; a record has this as a prefix
  std::vector<Transition> transitions = {};
  std::vector<hosting::Silence> silences = {}, removed_silences = {};
  std::vector<AlertBatch> imports = {};
  bool expires = false;  // the silences and groups that are due at `date`
  /// Of `removed_silences`, which a restore then omits. Those that are removed with their pipeline return with it.
  bool is_removal_by_user = false;

  [[nodiscard]] bool adds_alerts() const { return !additions.empty() || !imports.empty(); }
  [[nodiscard]] bool affects_silences() const {
    return !silences.empty() || !removed_silences.empty() || !imports.empty() || !gone_tenants.empty() || expires;
  }
  [[nodiscard]] bool removes() const {
    return !gone_programs.empty() || !gone_tenants.empty() || !outgrown_tenants.empty() || expires;
  }
};

/// It is opened when it is first needed. Any thread.
class AlertFile final : public cluster::Replica {
 public:
  static constexpr std::uint64_t free_bytes_min = std::uint64_t{64} << 20U;  // of the disk: the rest is the journal's

  /// An empty folder: in memory. `tell` gets sentences for the operator.
  AlertFile(std::string folder, std::function<void(const std::string& sentence)> tell)
      : folder_(std::move(folder)), tell_(std::move(tell)) {}

  [[nodiscard]] Result<void> change(const AlertChange& change);
  /// Adds to `change` what has to go by its limits, and what the directory does not have.
  [[nodiscard]] Result<void> find_removals(const tenancy::Directory& directory, AlertChange& change);
  /// What was changed survives the machine.
  [[nodiscard]] Result<void> sync();

  struct Found {
    AlertTable::Page page;
    AlertTable::Totals totals;
  };
  [[nodiscard]] Result<Found> search(const std::string& tenant, const AlertQuery& query);
  /// The number of the last one; 0: there is none. Does not wait.
  [[nodiscard]] std::int64_t newest(const std::string& tenant) const;
  /// As in AlertStore, but including removed pipelines. Neither waits.
  [[nodiscard]] std::vector<OpenAlerts> open_alerts(const std::string& tenant) const;
  [[nodiscard]] std::uint64_t revision(const std::string& tenant) const;

  struct Silences {
    std::string version;  // a hash, so it is the same on every coordinator; empty if there are none
    std::vector<hosting::Silence> all;
  };
  /// Empty until the file has been opened. Does not wait.
  [[nodiscard]] std::shared_ptr<const Silences> silences() const;

  /// Runs a query. Returns T() if there is no file yet.
  template <typename T>
  [[nodiscard]] Result<T> read(const std::function<Result<T>(AlertTable& table)>& query) {
    const MutexLock lock(table_mutex_);
    if (!is_there()) return T();
    VARPULIS_CHECK(open());
    return query(*table_);
  }

  [[nodiscard]] static std::string record_of(const AlertChange& change);
  [[nodiscard]] Result<Holding> holding() override;
  [[nodiscard]] Result<void> apply(const std::vector<std::string>& records, const Place& place) override;
  [[nodiscard]] Result<void> copy_to(const std::string& folder) override;
  [[nodiscard]] Result<void> exchange(const std::string& fresh, const std::string& old) override;

 private:
  struct Summary {
    std::int64_t newest = 0;
    std::uint64_t revision = 0;
    std::vector<OpenAlerts> open = {};
  };

  [[nodiscard]] std::string path() const;
  [[nodiscard]] bool is_there() const VARPULIS_REQUIRES(table_mutex_);
  [[nodiscard]] Result<void> open() VARPULIS_REQUIRES(table_mutex_);
  [[nodiscard]] Result<void> check_room() const;
  /// All of it or nothing.
  [[nodiscard]] Result<void> transact(std::span<const AlertChange> changes, const Place* place);
  /// Updates what is read without waiting.
  [[nodiscard]] Result<void> summarize(const std::vector<std::string>& tenants, bool with_silences)
      VARPULIS_REQUIRES(table_mutex_);

  const std::string folder_;
  const std::function<void(const std::string& sentence)> tell_;

  Mutex table_mutex_;  // taken before mutex_
  std::optional<AlertTable> table_ VARPULIS_GUARDED_BY(table_mutex_);
  bool is_synced_ VARPULIS_GUARDED_BY(table_mutex_) = true;

  mutable Mutex mutex_;
  std::map<std::string, Summary> summaries_ VARPULIS_GUARDED_BY(mutex_);  // by tenant
  std::shared_ptr<const Silences> silences_ VARPULIS_GUARDED_BY(mutex_) = std::make_shared<Silences>();
};

}  // namespace varpulis::alerts
