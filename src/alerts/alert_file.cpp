#include "alerts/alert_file.h"

#include <filesystem>

#include "cluster/calls.h"
#include "os/file_system.h"

namespace varpulis::alerts {

auto members(cluster::Wire /*wire*/, cluster::A<AlertChange::Addition> auto& of) {
  return std::tie(of.tenant, of.version, of.alerts);
}
auto members(cluster::Wire /*wire*/, cluster::A<AlertChange> auto& of) {
  return std::tie(of.date, of.bytes_max, of.additions, of.gone_programs, of.gone_tenants, of.outgrown_tenants,
                  of.stored_since);
}

namespace {

constexpr std::size_t swept_max = 20'000;  // alerts at a time, so that others wait briefly
constexpr std::string_view alert_file_name = "alerts.db";

/// What is to be removed may be gone already.
Result<void> change_table(AlertTable& table, const AlertChange& change) {
  for (const AlertChange::Addition& each : change.additions) {
    VARPULIS_CHECK(table.add(each.tenant, each.alerts, each.version, change.date));
    if (table.tenants().at(each.tenant).bytes > change.bytes_max)
      VARPULIS_CHECK(table.shrink(each.tenant, change.bytes_max, INT64_MIN, SIZE_MAX));
  }
  for (const std::string& program : change.gone_programs) {
    if (table.programs().contains(program))
      VARPULIS_CHECK(table.remove_program(program, (swept_max / change.gone_programs.size()) + 1));
  }
  for (const std::string& tenant : change.gone_tenants) {
    if (std::ranges::none_of(table.programs(), [&tenant](const auto& each) { return each.second == tenant; }))
      VARPULIS_CHECK(table.remove_tenant(tenant));
  }
  for (const std::string& tenant : change.outgrown_tenants) {
    if (table.tenants().contains(tenant))
      VARPULIS_CHECK(table.shrink(tenant, change.bytes_max, change.stored_since, swept_max));
  }
  return {};
}

}  // namespace

std::string AlertFile::path() const {
  return folder_.empty() ? std::string() : fmt::format("{}/{}", folder_, alert_file_name);
}

bool AlertFile::is_there() const { return table_ || (!folder_.empty() && os::exists(path())); }

Result<void> AlertFile::open() {
  if (table_) return {};
  Result<AlertTable> table = AlertTable::open(path());
  if (!table && table.error().code() == ErrorCode::invalid_data) {
    std::error_code ignored;
    for (const char* const end : {"", "-wal"})
      std::filesystem::rename(path() + end, path() + ".damaged" + end, ignored);
    tell_(
        fmt::format("{}; the file was renamed to {}.damaged, and new alerts go to an empty store. Hint: check the disk "
                    "for errors; earlier alerts are no longer listed",
                    table.error().message(), path()));
    table = AlertTable::open(path());
  }
  VARPULIS_TRY(table_, std::move(table));
  note_newest();
  return {};
}

void AlertFile::note_newest() {
  const MutexLock lock(mutex_);
  newest_.clear();
  for (const auto& [tenant, totals] : table_->tenants()) newest_.emplace_hint(newest_.end(), tenant, totals.last);
}

Result<void> AlertFile::check_room() const {
  std::error_code unknown;
  if (folder_.empty() || std::filesystem::space(folder_, unknown).available >= free_bytes_min) return {};
  return Error(ErrorCode::io, fmt::format("the disk of {} has less than {} MB free. Hint: free up disk space", folder_,
                                          free_bytes_min >> 20U));
}

Result<void> AlertFile::transact(const std::function<Result<void>(AlertTable& table)>& changes) {
  const MutexLock lock(table_mutex_);
  VARPULIS_CHECK(open());
  Result<void> done = table_->begin();
  if (done) done = changes(*table_);
  if (done) done = table_->commit();
  is_synced_ = false;
  if (done) note_newest();
  else if (!folder_.empty()) table_.reset();
  return done;
}

Result<void> AlertFile::change(const AlertChange& change) {
  if (!change.additions.empty()) VARPULIS_CHECK(check_room());
  return transact([&change](AlertTable& table) { return change_table(table, change); });
}

Result<void> AlertFile::find_removals(const tenancy::Directory& directory, AlertChange& change) {
  const MutexLock lock(table_mutex_);
  if (!is_there()) return {};
  VARPULIS_CHECK(open());
  for (const auto& [program, tenant] : table_->programs()) {
    if (!directory.program(program)) change.gone_programs.push_back(program);
  }
  for (const auto& [tenant, totals] : table_->tenants()) {
    if (change.gone_programs.empty() && !directory.tenant(tenant)) change.gone_tenants.push_back(tenant);
    else if (totals.bytes > change.bytes_max || (totals.oldest_at != 0 && totals.oldest_at < change.stored_since))
      change.outgrown_tenants.push_back(tenant);
  }
  return {};
}

Result<void> AlertFile::sync() {
  const MutexLock lock(table_mutex_);
  return !table_ || std::exchange(is_synced_, true) ? Result<void>() : table_->sync();
}

Result<AlertFile::Found> AlertFile::search(const std::string& tenant, const AlertQuery& query) {
  const MutexLock lock(table_mutex_);
  Found found;
  if (!is_there()) return found;
  VARPULIS_CHECK(open());
  VARPULIS_TRY(found.page, table_->search(tenant, query));
  if (const auto totals = table_->tenants().find(tenant); totals != table_->tenants().end())
    found.totals = totals->second;
  return found;
}

Result<std::optional<StoredAlert>> AlertFile::find(const std::string& tenant, std::int64_t number) {
  const MutexLock lock(table_mutex_);
  if (!is_there()) return std::optional<StoredAlert>();
  VARPULIS_CHECK(open());
  return table_->find(tenant, number);
}

std::int64_t AlertFile::newest(const std::string& tenant) const {
  const MutexLock lock(mutex_);
  const auto found = newest_.find(tenant);
  return found == newest_.end() ? 0 : found->second;
}

std::string AlertFile::record_of(const AlertChange& change) { return cluster::wire_bytes(change); }

Result<cluster::Replica::Holding> AlertFile::holding() {
  const MutexLock lock(table_mutex_);
  if (!is_there()) return Holding();
  VARPULIS_CHECK(open());
  VARPULIS_TRY(Place place, table_->place());
  return Holding{.place = std::move(place), .is_empty = table_->tenants().empty()};
}

Result<void> AlertFile::apply(const std::vector<std::string>& records, const Place& place) {
  if (!records.empty()) VARPULIS_CHECK(check_room());
  return transact([&](AlertTable& table) -> Result<void> {
    for (const std::string& record : records) {
      VARPULIS_TRY(const AlertChange change, cluster::wire_value<AlertChange>(record));
      VARPULIS_CHECK(change_table(table, change));
    }
    return table.set_place(place);
  });
}

Result<void> AlertFile::copy_to(const std::string& folder) {
  const MutexLock lock(table_mutex_);
  table_.reset();  // which has the file for itself
  return tenancy::copy_database(path(), fmt::format("{}/{}", folder, alert_file_name));
}

Result<void> AlertFile::exchange(const std::string& fresh, const std::string& old) {
  const MutexLock lock(table_mutex_);
  table_.reset();
  for (const char* const end : {"-wal", ""})
    VARPULIS_CHECK(cluster::move_if_there(path() + end, fmt::format("{}/{}{}", old, alert_file_name, end)));
  VARPULIS_CHECK(cluster::move_if_there(fmt::format("{}/{}", fresh, alert_file_name), path()));
  return open();
}

}  // namespace varpulis::alerts
