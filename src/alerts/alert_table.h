#pragma once
// The stored form of alerts: an SQLite database. One thread at a time.
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "alerts/alert_records.h"
#include "alerts/statements.h"
#include "cluster/replica.h"

namespace varpulis::alerts {

class AlertTable {
 public:
  static constexpr std::int64_t format = 2;
  static constexpr std::int64_t searched_max = 50'000;  // alerts for one page, so that others wait briefly

  /// What a tenant has.
  struct Totals {
    std::int64_t last = 0;  // number
    std::uint64_t bytes = 0;
    std::uint64_t removed = 0;        // for their age, or for room
    std::uint64_t missed = 0;         // never stored
    std::int64_t oldest_at = 0;       // when the oldest one was stored, or earlier; 0: there is none
    std::uint64_t evicted_bytes = 0;  // since evict() last removed unused actions; not stored
  };
  struct Page {
    std::vector<StoredAlert> alerts;  // the last stored first
    std::int64_t next = 0;            // `before` of the next page; 0: there is none
  };

  /// An empty path: in memory. Errors: `invalid_data` where the file is damaged; `unsupported` where it is of a later release.
  [[nodiscard]] static Result<AlertTable> open(const std::string& path);

  /// Changes stand between the two. After an error of any of them the table is to be opened anew.
  [[nodiscard]] Result<void> begin() { return database_.execute("BEGIN"); }
  [[nodiscard]] Result<void> commit();
  /// What was committed survives the machine, and not only the process.
  [[nodiscard]] Result<void> sync() { return database_.execute("PRAGMA wal_checkpoint"); }

  [[nodiscard]] Result<void> add(const std::string& tenant, const hosting::Alerts& alerts, std::uint64_t version,
                                 std::int64_t now);
  /// The tenant's next alert gets this number, unless it has been used.
  void skip_to(const std::string& tenant, std::int64_t number);
  [[nodiscard]] Result<void> advance(const Transition& transition);
  /// Ends the silences and resolves the groups that have expired.
  [[nodiscard]] Result<void> expire(std::int64_t date);
  /// Does nothing if the tenant has a silence with that id.
  [[nodiscard]] Result<void> add_silence(const hosting::Silence& silence);
  [[nodiscard]] Result<void> remove_silence(const hosting::Silence& silence);
  /// Removes the oldest ones, `alerts_max` at most, while it has more bytes or they were stored earlier.
  /// The removal of open alerts is recorded with `date`.
  [[nodiscard]] Result<void> shrink(const std::string& tenant, std::uint64_t bytes_max, std::int64_t stored_since,
                                    std::size_t alerts_max, std::int64_t date = 0);
  /// Removes alerts while the tenant has more bytes: the resolved ones, then the others by ascending severity. Within a
  /// severity, acknowledged and silenced alerts precede open ones, and older ones precede newer ones.
  [[nodiscard]] Result<void> evict(const std::string& tenant, std::uint64_t bytes_max, std::int64_t date);
  /// Removes so many of its alerts at most; it is among programs() until none is left.
  [[nodiscard]] Result<void> remove_program(const std::string& program, std::size_t alerts_max);
  /// One that has no programs here.
  [[nodiscard]] Result<void> remove_tenant(const std::string& tenant);

  /// Only the file of one of several coordinators has one, in a table of its own.
  [[nodiscard]] Result<cluster::Replica::Place> place();
  [[nodiscard]] Result<void> set_place(const cluster::Replica::Place& place);

  [[nodiscard]] Result<Page> search(const std::string& tenant, const AlertQuery& query);
  enum class Details : bool { omit, include };
  [[nodiscard]] Result<std::optional<StoredAlert>> find(const std::string& tenant, std::int64_t number,
                                                        Details details = Details::include);
  /// Of all tenants if `tenant` is empty; the newest first.
  [[nodiscard]] Result<std::vector<hosting::Silence>> silences(const std::string& tenant);
  [[nodiscard]] std::int64_t last_number(const std::string& tenant) const;
  /// Since begin().
  [[nodiscard]] const std::vector<std::string>& changed_tenants() const { return changed_; }
  /// For the queries in alert_groups.h and alert_transfer.h.
  [[nodiscard]] Statements& sql() { return database_; }
  [[nodiscard]] const std::map<std::string, Totals>& tenants() const { return tenants_; }
  /// The tenant of each.
  [[nodiscard]] const std::map<std::string, std::string>& programs() const { return programs_; }

 private:
  explicit AlertTable(tenancy::Database database) : database_(std::move(database)) {}
  [[nodiscard]] Result<void> set_up();
  [[nodiscard]] Result<void> set_up_eviction();
  [[nodiscard]] Result<void> load();
  /// Before the alerts with these numbers are deleted: records those that are a health issue.
  [[nodiscard]] Result<void> count_evicted(const std::string& tenant, std::int64_t first, std::int64_t last,
                                           std::int64_t date);
  Totals& change(const std::string& tenant);

  Statements database_;
  std::map<std::string, Totals> tenants_;
  std::map<std::string, std::string> programs_;
  std::vector<std::string> changed_;  // tenants, since begin()
};

}  // namespace varpulis::alerts
