#include "alerts/alert_file.h"

#include <filesystem>
#include <set>

#include "alerts/alert_groups.h"
#include "alerts/alert_states.h"
#include "alerts/alert_transfer.h"
#include "cluster/calls.h"
#include "data/fingerprint.h"
#include "os/disk_space.h"
#include "os/file_system.h"

namespace varpulis::alerts {

auto members(cluster::Wire /*wire*/, cluster::A<AlertChange::Addition> auto& of) {
  return std::tie(of.tenant, of.version, of.alerts);
}
auto members(cluster::Wire /*wire*/, cluster::A<AlertChange> auto& of) {
  return std::tie(of.date, of.bytes_max, of.additions, of.gone_programs, of.gone_tenants, of.outgrown_tenants,
                  of.stored_since, of.transitions, of.silences, of.removed_silences, of.imports, of.expires,
                  of.is_removal_by_user);
}

namespace {

constexpr std::size_t swept_max = 20'000;  // alerts at a time, so that others wait briefly
constexpr std::string_view alert_file_name = "alerts.db";

/// Releases with format 1 skip unknown members, so their replicas would silently diverge. They read this prefix as an
/// impossible size, and stop applying the log until they are upgraded.
constexpr std::string_view lifecycle_record_prefix = "\xff\xff\xff\xff";

/// Releases that evict the oldest alerts remove at most one prefix, so they reject this one in the same way.
constexpr std::string_view eviction_record_prefix = "\xff\xff\xff\xff\xff\xff\xff\xff";

/// `by_age` applies the records of earlier releases as their own replicas do.
enum class EvictionOrder : bool { by_age, by_importance };

Result<void> enforce_size_limit(AlertTable& table, const std::string& tenant, const AlertChange& change,
                                EvictionOrder order) {
  return order == EvictionOrder::by_age ? table.shrink(tenant, change.bytes_max, INT64_MIN, SIZE_MAX, change.date)
                                        : table.evict(tenant, change.bytes_max, change.date);
}

bool uses_lifecycle(const AlertChange& change) {
  const auto has_state = [](const hosting::Alert& alert) {
    return alert.is_silenced || alert.resolve_after != 0 || !alert.trackers.empty();
  };
  for (const AlertChange::Addition& each : change.additions) {
    if (!each.alerts.resolutions.empty() || std::ranges::any_of(each.alerts.list, has_state)) return true;
  }
  return !change.transitions.empty() || !change.silences.empty() || !change.removed_silences.empty() ||
         !change.imports.empty() || change.expires;
}

Result<void> change_lifecycle(AlertTable& table, const AlertChange& change, EvictionOrder order) {
  for (const AlertBatch& batch : change.imports) {
    VARPULIS_CHECK(import_batch(table, batch));
    VARPULIS_CHECK(enforce_size_limit(table, batch.tenant, change, order));
  }
  for (const Transition& each : change.transitions) VARPULIS_CHECK(table.advance(each));
  for (const hosting::Silence& each : change.silences) VARPULIS_CHECK(table.add_silence(each));
  for (const hosting::Silence& each : change.removed_silences) {
    VARPULIS_CHECK(table.remove_silence(each));
    if (change.is_removal_by_user) VARPULIS_CHECK(remember_deleted_silence(table.sql(), each, change.date));
  }
  return change.expires ? table.expire(change.date) : Result<void>();
}

/// Their alerts are here although the directory may not list them.
std::set<std::string> moving_pipelines(const tenancy::Directory& directory) {
  std::set<std::string> ids;
  for (const auto& move : directory.moves({})) {
    if (move->has_state() || move->state == tenancy::Move::State::leaving) ids.insert(move->program.id);
  }
  return ids;
}

/// What is to be removed may be gone already.
Result<void> change_table(AlertTable& table, const AlertChange& change, EvictionOrder order) {
  for (const AlertChange::Addition& each : change.additions) {
    VARPULIS_CHECK(table.add(each.tenant, each.alerts, each.version, change.date));
    if (table.tenants().at(each.tenant).bytes > change.bytes_max)
      VARPULIS_CHECK(enforce_size_limit(table, each.tenant, change, order));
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
    if (!table.tenants().contains(tenant)) continue;
    const std::uint64_t bytes_max = order == EvictionOrder::by_age ? change.bytes_max : UINT64_MAX;
    VARPULIS_CHECK(table.shrink(tenant, bytes_max, change.stored_since, swept_max, change.date));
    if (order == EvictionOrder::by_importance) VARPULIS_CHECK(table.evict(tenant, change.bytes_max, change.date));
  }
  return change_lifecycle(table, change, order);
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
  if (!table) return table.error();
  table_ = std::move(*table);
  std::vector<std::string> tenants;
  for (const auto& each : table_->tenants()) tenants.push_back(each.first);
  Result<void> summarized = summarize(tenants, true);
  if (!summarized) table_.reset();
  return summarized;
}

Result<void> AlertFile::summarize(const std::vector<std::string>& tenants, bool with_silences) {
  for (const std::string& tenant : tenants) {
    VARPULIS_TRY(std::vector<OpenAlerts> counts, count_open(*table_, tenant));
    const MutexLock lock(mutex_);
    Summary& summary = summaries_[tenant];
    summary = {.newest = table_->last_number(tenant), .revision = summary.revision + 1, .open = std::move(counts)};
  }
  if (!with_silences) return {};
  auto loaded = std::make_shared<Silences>();
  VARPULIS_TRY(loaded->all, table_->silences({}));
  if (!loaded->all.empty()) loaded->version = data::fingerprint(cluster::wire_bytes(loaded->all));
  const MutexLock lock(mutex_);
  silences_ = std::move(loaded);
  std::erase_if(summaries_, [&stored = table_->tenants()](const auto& each) { return !stored.contains(each.first); });
  return {};
}

Result<void> AlertFile::check_room() const {
  if (folder_.empty()) return {};
  if (const auto [bytes, unknown] = os::available_bytes(folder_); unknown || bytes >= free_bytes_min) return {};
  return Error(ErrorCode::io, fmt::format("the disk of {} has less than {} MB free. Hint: free up disk space", folder_,
                                          free_bytes_min >> 20U));
}

Result<void> AlertFile::transact(std::span<const AlertChange> changes, const Place* place) {
  const MutexLock lock(table_mutex_);
  VARPULIS_CHECK(open());
  Result<void> done = table_->begin();
  for (const AlertChange& each : changes) {
    const EvictionOrder order = place == nullptr || each.evicts ? EvictionOrder::by_importance : EvictionOrder::by_age;
    if (done) done = change_table(*table_, each, order);
  }
  if (done && place != nullptr) done = table_->set_place(*place);
  const std::vector<std::string> tenants = table_->changed_tenants();
  if (done) done = table_->commit();
  is_synced_ = false;
  if (done) done = summarize(tenants, std::ranges::any_of(changes, &AlertChange::affects_silences));
  if (!done && !folder_.empty()) table_.reset();
  return done;
}

Result<void> AlertFile::change(const AlertChange& change) {
  if (change.adds_alerts()) VARPULIS_CHECK(check_room());
  return transact({&change, 1}, nullptr);
}

Result<void> AlertFile::find_removals(const tenancy::Directory& directory, AlertChange& change) {
  const MutexLock lock(table_mutex_);
  if (!is_there()) return {};
  VARPULIS_CHECK(open());
  VARPULIS_TRY(change.expires, has_expirations(table_->sql(), change.date));
  const std::set<std::string> moving = moving_pipelines(directory);
  for (const auto& [program, tenant] : table_->programs()) {
    if (!directory.program(program) && !moving.contains(program)) change.gone_programs.push_back(program);
  }
  const std::shared_ptr<const Silences> current = silences();
  for (const hosting::Silence& each : current->all) {
    if (!each.program.empty() && !directory.program(each.program) && !moving.contains(each.program))
      change.removed_silences.push_back(each);
  }
  for (const auto& [tenant, totals] : table_->tenants()) {
    if (change.gone_programs.empty() && !directory.tenant(tenant)) change.gone_tenants.push_back(tenant);
    else if (totals.bytes > change.bytes_max || (totals.oldest_at != 0 && totals.oldest_at < change.stored_since))
      change.outgrown_tenants.push_back(tenant);
    change.evicts = change.evicts || totals.bytes > change.bytes_max;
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

std::int64_t AlertFile::newest(const std::string& tenant) const {
  const MutexLock lock(mutex_);
  const auto found = summaries_.find(tenant);
  return found == summaries_.end() ? 0 : found->second.newest;
}

std::uint64_t AlertFile::revision(const std::string& tenant) const {
  const MutexLock lock(mutex_);
  const auto found = summaries_.find(tenant);
  return found == summaries_.end() ? 0 : found->second.revision;
}

std::vector<OpenAlerts> AlertFile::open_alerts(const std::string& tenant) const {
  const MutexLock lock(mutex_);
  const auto [begin, end] =
      tenant.empty() ? std::pair(summaries_.begin(), summaries_.end()) : summaries_.equal_range(tenant);
  std::vector<OpenAlerts> all;
  for (auto each = begin; each != end; ++each) std::ranges::copy(each->second.open, std::back_inserter(all));
  return all;
}

std::shared_ptr<const AlertFile::Silences> AlertFile::silences() const {
  const MutexLock lock(mutex_);
  return silences_;
}

std::string AlertFile::record_of(const AlertChange& change) {
  if (change.evicts) return std::string(eviction_record_prefix) + cluster::wire_bytes(change);
  // Without a limit, every release applies the record alike. The next sweep evicts the excess.
  AlertChange unlimited = change;
  unlimited.bytes_max = UINT64_MAX;
  return std::string(uses_lifecycle(change) ? lifecycle_record_prefix : "") + cluster::wire_bytes(unlimited);
}

Result<cluster::Replica::Holding> AlertFile::holding() {
  const MutexLock lock(table_mutex_);
  if (!is_there()) return Holding();
  VARPULIS_CHECK(open());
  VARPULIS_TRY(Place place, table_->place());
  return Holding{.place = std::move(place), .is_empty = table_->tenants().empty()};
}

Result<void> AlertFile::apply(const std::vector<std::string>& records, const Place& place) {
  if (!records.empty()) VARPULIS_CHECK(check_room());
  std::vector<AlertChange> changes;
  for (std::string_view record : records) {
    const bool evicts = record.starts_with(eviction_record_prefix);
    if (evicts) record.remove_prefix(eviction_record_prefix.size());
    else if (record.starts_with(lifecycle_record_prefix)) record.remove_prefix(lifecycle_record_prefix.size());
    VARPULIS_TRY(changes.emplace_back(), cluster::wire_value<AlertChange>(record));
    changes.back().evicts = evicts;
  }
  return transact(changes, &place);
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
