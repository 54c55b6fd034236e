#include "server/alerts/alert_store.h"
#include "base/time.h"

#include <filesystem>

namespace varpulis::server {
namespace {

constexpr std::size_t swept_max = 20'000;  // alerts at a time, so that others wait briefly

AlertStore::Options within_memory(AlertStore::Options options) {
  if (options.folder.empty()) options.bytes_max = std::min(options.bytes_max, AlertStore::memory_bytes_max);
  return options;
}

std::size_t bytes_of_alerts(const hosting::Alerts& alerts) {
  std::size_t bytes = 0;
  for (const hosting::Alert& alert : alerts.list) bytes += alert.bytes();
  return bytes;
}

}  // namespace

AlertStore::AlertStore(const tenancy::Directory& directory, Clock& clock, Options options)
    : directory_(directory), clock_(clock), options_(within_memory(std::move(options))) {}

std::string AlertStore::path() const {
  return options_.folder.empty() ? std::string() : options_.folder + "/alerts.db";
}

void AlertStore::add(hosting::Alerts alerts) {
  const std::shared_ptr<const tenancy::Program> program = directory_.program(alerts.program);
  if (!program || options_.days == 0) return;
  if (!has_room()) alerts.missed += std::exchange(alerts.list, {}).size();
  if (alerts.missed > 0)
    tell(fmt::format("{} gives alerts faster than they can be stored: some are only counted", program->name));
  waiting_bytes_ += bytes_of_alerts(alerts);
  const MutexLock lock(mutex_);
  Version& version = versions_[program->id];
  if (version.program != program) {
    const std::vector<tenancy::Version> all = directory_.versions(program->id);
    version = {.program = program, .number = all.empty() ? 0 : all.back().number};
  }
  if (waiting_.empty()) {
    work_.add([this] { write(); });
  } else if (hosting::Alerts& last = waiting_.back().alerts; last.program == alerts.program &&
                                                             waiting_.back().version == version.number &&
                                                             last.may_be_repeated == alerts.may_be_repeated) {
    last.missed += alerts.missed;
    std::ranges::move(alerts.list, std::back_inserter(last.list));
    return;
  }
  waiting_.push_back({.tenant = program->tenant, .version = version.number, .alerts = std::move(alerts)});
}

void AlertStore::tell(std::string text) {
  const MutexLock lock(mutex_);
  trouble_ = std::move(text);
}

bool AlertStore::is_there() const {
  std::error_code unknown;
  return table_ || (!options_.folder.empty() && std::filesystem::exists(path(), unknown));
}

Result<void> AlertStore::open() {
  if (table_) return {};
  Result<AlertTable> table = AlertTable::open(path());
  if (!table && table.error().code() == ErrorCode::invalid_data) {
    std::error_code ignored;
    for (const char* const end : {"", "-wal"})
      std::filesystem::rename(path() + end, path() + ".damaged" + end, ignored);
    tell(fmt::format("{}; it is {}.damaged now, and alerts are stored anew", table.error().message(), path()));
    table = AlertTable::open(path());
  }
  VARPULIS_TRY(table_, std::move(table));
  note_newest();
  return {};
}

void AlertStore::note_newest() {
  const MutexLock lock(mutex_);
  newest_.clear();
  for (const auto& [tenant, totals] : table_->tenants()) newest_.emplace_hint(newest_.end(), tenant, totals.last);
}

void AlertStore::write_waiting() {
  std::vector<Waiting> all;
  {
    const MutexLock lock(mutex_);
    all.swap(waiting_);
  }
  if (all.empty()) return;
  if (const Result<void> written = insert(all); written) {
    unwritten_.clear();
    is_synced_ = false;
    note_newest();
  } else {
    tell(fmt::format("alerts are not stored, but only counted: {}", written.error().message()));
    if (!options_.folder.empty()) table_.reset();
    for (const Waiting& each : all) {
      hosting::Alerts& counted = unwritten_[each.tenant];
      counted.program = each.alerts.program;
      counted.missed += each.alerts.missed + each.alerts.list.size();
    }
  }
  for (const Waiting& each : all) waiting_bytes_ -= bytes_of_alerts(each.alerts);
}

Result<void> AlertStore::insert(const std::vector<Waiting>& all) {
  std::error_code unknown;
  if (!options_.folder.empty() && std::filesystem::space(options_.folder, unknown).available < free_bytes_min)
    return Error(ErrorCode::unavailable,
                 fmt::format("the disk of {} has less than {} MB left", options_.folder, free_bytes_min >> 20U));
  VARPULIS_CHECK(open());
  VARPULIS_CHECK(table_->begin());
  for (const auto& [tenant, counted] : unwritten_) VARPULIS_CHECK(table_->add(tenant, counted, 0, clock_.date()));
  for (const Waiting& each : all) {
    VARPULIS_CHECK(table_->add(each.tenant, each.alerts, each.version, clock_.date()));
    if (table_->tenants().at(each.tenant).bytes > options_.bytes_max)
      VARPULIS_CHECK(table_->shrink(each.tenant, options_.bytes_max, INT64_MIN, SIZE_MAX));
  }
  return table_->commit();
}

void AlertStore::write() {
  const MutexLock writing(writing_);
  write_waiting();
}

void AlertStore::secure() {
  const MutexLock writing(writing_);
  write_waiting();
  if (!table_ || std::exchange(is_synced_, true)) return;
  if (const Result<void> synced = table_->sync(); !synced)
    tell(fmt::format("the last alerts may not survive this machine: {}", synced.error().message()));
}

Result<AlertStore::Found> AlertStore::search(const std::string& tenant, const AlertQuery& query) {
  const MutexLock writing(writing_);
  write_waiting();
  Found found;
  if (is_there()) {
    VARPULIS_CHECK(open());
    VARPULIS_TRY(found.page, table_->search(tenant, query));
    if (const auto totals = table_->tenants().find(tenant); totals != table_->tenants().end())
      found.totals = totals->second;
  }
  if (const auto counted = unwritten_.find(tenant); counted != unwritten_.end())
    found.totals.missed += counted->second.missed;
  return found;
}

Result<std::optional<StoredAlert>> AlertStore::find(const std::string& tenant, std::int64_t number) {
  const MutexLock writing(writing_);
  write_waiting();
  if (!is_there()) return std::optional<StoredAlert>();
  VARPULIS_CHECK(open());
  return table_->find(tenant, number);
}

std::int64_t AlertStore::newest(const std::string& tenant) const {
  const MutexLock lock(mutex_);
  const auto found = newest_.find(tenant);
  return found == newest_.end() ? 0 : found->second;
}

Result<void> AlertStore::sweep() {
  if (!is_there()) return {};
  VARPULIS_CHECK(open());
  VARPULIS_CHECK(table_->begin());
  std::vector<std::string> gone;
  for (const auto& [program, tenant] : table_->programs()) {
    if (!directory_.program(program)) gone.push_back(program);
  }
  for (const std::string& program : gone)
    VARPULIS_CHECK(table_->remove_program(program, (swept_max / gone.size()) + 1));
  // With no days nothing is added, and what an earlier run has stored stays.
  const std::int64_t stored_since = options_.days == 0 ? INT64_MIN : clock_.date() - (options_.days * 24 * ns_per_hour);
  for (const auto& [tenant, totals] : std::map(table_->tenants())) {
    if (gone.empty() && !directory_.tenant(tenant)) VARPULIS_CHECK(table_->remove_tenant(tenant));
    else if (totals.bytes > options_.bytes_max || (totals.oldest_at != 0 && totals.oldest_at < stored_since))
      VARPULIS_CHECK(table_->shrink(tenant, options_.bytes_max, stored_since, swept_max));
  }
  return table_->commit();
}

std::string AlertStore::look_after() {
  constexpr std::int64_t telling_interval = 60 * ns_per_s;
  if (!is_sweeping_.exchange(true)) {
    work_.add([this] {
      const MutexLock writing(writing_);
      if (const Result<void> swept = sweep(); !swept) {
        tell(fmt::format("old alerts are not removed: {}", swept.error().message()));
        if (!options_.folder.empty()) table_.reset();
      }
      is_sweeping_ = false;
    });
  }
  const MutexLock lock(mutex_);
  std::erase_if(versions_, [this](const auto& each) { return !directory_.program(each.first); });
  if (trouble_.empty() || (told_at_ && clock_.now() - *told_at_ < telling_interval)) return {};
  told_at_ = clock_.now();
  return std::exchange(trouble_, {});
}

}  // namespace varpulis::server
