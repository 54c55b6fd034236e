// What an AlertStore reports to the nodes that run pipelines, and to the health model.
#include "alerts/alert_groups.h"
#include "alerts/alert_store.h"
#include "base/time.h"

namespace varpulis::alerts {

std::vector<OpenAlerts> AlertStore::open_alerts(const std::string& tenant) const {
  std::vector<OpenAlerts> all = file_.open_alerts(tenant);
  std::erase_if(all, [this](const OpenAlerts& each) { return !directory_.program(each.program); });
  return all;
}

std::uint64_t AlertStore::revision(const std::string& tenant) const { return file_.revision(tenant); }

void AlertStore::start(std::string server_url) {
  {
    const MutexLock lock(mutex_);
    server_url_ = std::move(server_url);
  }
  if (const Result<void> loaded = refresh_cache(); !loaded)
    tell("cannot load the silences, so all alerts are sent for now: " + loaded.error().message());
}

Result<void> AlertStore::refresh_cache() {
  if (options_.history != nullptr) return {};  // a coordinator runs no pipelines
  const MutexLock lock(refreshing_);
  const std::uint64_t added = queue_.added();
  const hosting::AlertViewRequest request = cache_->request();
  VARPULIS_TRY(hosting::AlertView answer, view(request));
  // Sinks must not mistake an alert that could not be written for a resolved one.
  cache_->update(request, std::move(answer), has_write_failed_ ? 0 : added);
  return {};
}

Result<std::vector<catalog::SentAlertGroup>> AlertStore::sent_groups(const tenancy::Program& program) {
  VARPULIS_TRY(auto groups, file_.read<std::vector<catalog::SentAlertGroup>>([&](AlertTable& table) {
    return list_sent(table, program.id, clock_.date() - ns_per_hour, sent_groups_max + 1);
  }));
  if (groups.size() <= sent_groups_max) return groups;
  if (groups.back().resolved_at == 0) {
    tell(
        fmt::format("pipeline {} has more than {} unresolved alert groups in Alertmanager, so the oldest end there. "
                    "Hint: resolve them, or use a key with fewer values",
                    program.name, sent_groups_max));
  }
  groups.pop_back();
  return groups;
}

Result<hosting::AlertView> AlertStore::view(const hosting::AlertViewRequest& request) {
  // A new leader must catch up once. Afterwards, every change to silences goes through this store.
  if (!is_loaded_ || !request.followed.empty()) VARPULIS_CHECK(read<bool>([](AlertTable& /*table*/) { return true; }));
  is_loaded_ = true;
  const std::shared_ptr<const AlertFile::Silences> current = file_.silences();
  hosting::AlertView answer{.silences_version = current->version};
  if (request.silences_version != current->version) answer.silences = current->all;
  for (const auto& [id, known] : request.followed) {
    const std::shared_ptr<const tenancy::Program> program = directory_.program(id);
    if (!program) continue;
    const std::string version = fmt::format("{}-{}", created_at_, file_.revision(program->tenant));
    if (version == known) continue;
    answer.sent[id].version = version;
    VARPULIS_TRY(answer.sent[id].groups, sent_groups(*program));
  }
  const MutexLock lock(mutex_);
  answer.server_url = server_url_;
  return answer;
}

Result<hosting::AlertView> AlertStore::view_for(const std::string& worker, const hosting::AlertViewRequest& request) {
  {
    const MutexLock lock(mutex_);
    worker_silences_[worker] = request.silences_version;
  }
  return view(request);
}

std::size_t AlertStore::await_workers(std::vector<std::string> workers) {
  constexpr std::int64_t timeout = 3 * ns_per_s, interval = 10 * ns_per_ms;
  const std::int64_t deadline = clock_.now() + timeout;
  do {
    const std::string version = file_.silences()->version;
    const MutexLock lock(mutex_);
    for (const auto& [worker, known] : worker_silences_) {
      if (known == version) std::erase(workers, worker);
    }
  } while (!workers.empty() && clock_.now() < deadline && clock_.wait_until(clock_.now() + interval));
  return workers.size();
}

}  // namespace varpulis::alerts
