// The changes that callers of the API make to an AlertStore: states, silences and imports.
#include "alerts/alert_states.h"
#include "alerts/alert_store.h"
#include "alerts/alert_transfer.h"
#include "base/time.h"

namespace varpulis::alerts {
namespace {

void erase_expired_silences(std::vector<hosting::Silence>& silences, std::int64_t date) {
  std::erase_if(silences, [date](const hosting::Silence& each) { return each.expires_at <= date; });
}

}  // namespace

Result<std::int64_t> AlertStore::advance(Transition transition) {
  const MutexLock lock(editing_);
  VARPULIS_TRY(const std::int64_t count, read<std::int64_t>([&transition](AlertTable& table) {
                 transition.last = std::min(transition.last, table.last_number(transition.tenant));
                 return count_affected(table.sql(), transition);
               }));
  if (count == 0) return count;
  AlertChange change = empty_change();
  transition.action.at = change.date;
  change.transitions.push_back(std::move(transition));
  VARPULIS_CHECK(make_durable(change));
  return count;
}

/// Unlike alerts, these changes cannot be recreated from a journal.
Result<void> AlertStore::make_durable(const AlertChange& change) {
  VARPULIS_CHECK(make(change));
  VARPULIS_CHECK(options_.history == nullptr ? file_.sync() : options_.history->await_alerts());
  return change.affects_silences() ? refresh_cache() : Result<void>();
}

Result<std::vector<hosting::Silence>> AlertStore::silences(const std::string& tenant) {
  VARPULIS_TRY(auto all,
               read<std::vector<hosting::Silence>>([&](AlertTable& table) { return table.silences(tenant); }));
  erase_expired_silences(all, clock_.date());
  return all;
}

Result<void> AlertStore::check_silence_limit(const std::string& tenant, const std::vector<hosting::Silence>& added) {
  VARPULIS_TRY(const auto active, silences(tenant));
  std::size_t count = active.size();
  for (const hosting::Silence& each : added) {
    if (std::ranges::find(active, each.id, &hosting::Silence::id) == active.end()) ++count;
  }
  if (count <= silences_max) return {};
  return Error(ErrorCode::invalid_argument, fmt::format("the tenant would have {} active silences, but the limit is "
                                                        "{}. Hint: delete some, or silence a rule for all keys",
                                                        count, silences_max));
}

Result<void> AlertStore::add_silence(hosting::Silence silence) {
  const MutexLock lock(editing_);
  AlertChange change = empty_change();
  change.silences.push_back(std::move(silence));
  VARPULIS_CHECK(check_silence_limit(change.silences.front().tenant, change.silences));
  return make_durable(change);
}

Result<std::optional<hosting::Silence>> AlertStore::remove_silence(const std::string& tenant, const std::string& id) {
  const MutexLock lock(editing_);
  VARPULIS_TRY(const auto active, silences(tenant));
  const auto found = std::ranges::find(active, id, &hosting::Silence::id);
  if (found == active.end()) return std::optional<hosting::Silence>();
  AlertChange change = empty_change();
  change.removed_silences.push_back(*found);
  change.is_removal_by_user = true;
  VARPULIS_CHECK(make_durable(change));
  return std::optional(*found);
}

Result<AlertBatch> AlertStore::export_alerts(const ExportQuery& query) {
  return read<AlertBatch>([&query](AlertTable& table) { return export_batch(table, query); });
}

Result<void> AlertStore::import_alerts(AlertBatch batch) {
  erase_expired_silences(batch.silences, clock_.date());
  const MutexLock lock(editing_);
  if (!batch.empty()) VARPULIS_CHECK(check_silence_limit(batch.tenant, batch.silences));
  return write_import(std::move(batch));
}

Result<std::vector<std::string>> AlertStore::restore_alerts(AlertBatch batch, const RestoreScope& scope) {
  erase_expired_silences(batch.silences, clock_.date());
  const MutexLock lock(editing_);
  KnownSilences known{.active = {}, .deleted_ids = {}, .active_max = silences_max};
  VARPULIS_TRY(known.active, silences(batch.tenant));
  const auto find_deleted = [&batch](AlertTable& table) { return deleted_silence_ids(table.sql(), batch.tenant); };
  VARPULIS_TRY(known.deleted_ids, read<std::vector<std::string>>(find_deleted));
  // The choice is made before the change, so replicas of an earlier release import the same silences.
  RestoredSilences chosen = choose_silences(batch.silences, scope, known);
  batch.silences = std::move(chosen.added);
  VARPULIS_CHECK(write_import(std::move(batch)));
  return std::move(chosen.notes);
}

Result<void> AlertStore::write_import(AlertBatch batch) {
  constexpr std::int64_t timeout = 5 * ns_per_s, retry_pause = 200 * ns_per_ms;
  if (batch.empty()) return {};
  AlertChange change = empty_change();
  change.imports.push_back(std::move(batch));
  // Replication limits the rate.
  for (const std::int64_t deadline = clock_.now() + timeout;;) {
    Result<void> made = make_durable(change);
    if (made || made.error().code() != ErrorCode::unavailable) return made;
    if (clock_.now() > deadline || !clock_.wait_until(clock_.now() + retry_pause)) return made;
  }
}

std::shared_ptr<const void> AlertStore::retain_removed_pipelines() {
  const MutexLock lock(editing_);
  std::shared_ptr<const void> token = retainers_.lock();
  if (!token) retainers_ = token = std::make_shared<bool>();
  return token;
}

}  // namespace varpulis::alerts
