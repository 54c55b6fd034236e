#include "node/history/history.h"

#include "cluster/etcd/etcd_objects.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t catching_up_patience = ns_per_s;  // a handler's thread waits meanwhile

}  // namespace

History::History(cluster::KeyValues& keys, cluster::Scheduler& scheduler, MirrorOptions options)
    : scheduler_(scheduler),
      options_(std::move(options)),
      alerts_(options_.folder, [this](const std::string& sentence) { options_.tell(true, sentence); }),
      audit_(options_.folder + "/audit"),
      alert_mirror_(keys, scheduler, alerts_, {.name = "alerts", .title = "the stored alerts"}, options_),
      audit_mirror_(keys, scheduler, audit_, {.name = "audit", .title = "the audit log"}, options_),
      models_(cluster::etcd_objects(keys, scheduler, "models")),
      sign_in_(cluster::etcd_objects(keys, scheduler, "sign-in")),
      health_(cluster::etcd_objects(keys, scheduler, "health")) {}

void History::start() {
  alert_mirror_.start();
  audit_mirror_.start();
}

std::string History::trouble() const {
  const std::string of_audit = audit_mirror_.trouble();
  return of_audit.empty() ? alert_mirror_.trouble() : of_audit;
}

HistoryTerm::HistoryTerm(const Parts& parts)
    : history_(parts.history),
      directory_(parts.directory),
      goes_on_(parts.goes_on),
      alert_writer_(history_.alert_mirror_.log(), history_.scheduler_, parts.term, goes_on_),
      audit_writer_(history_.audit_mirror_.log(), history_.scheduler_, parts.term, goes_on_),
      models_(*history_.models_, parts.term),
      sign_in_(*history_.sign_in_, parts.term),
      swept_at_(history_.scheduler_.now()) {
  history_.alert_mirror_.set_leading(true);
  history_.audit_mirror_.set_leading(true);
}

HistoryTerm::~HistoryTerm() {
  history_.alert_mirror_.set_leading(false);
  history_.audit_mirror_.set_leading(false);
}

Result<std::unique_ptr<HistoryTerm>> HistoryTerm::begin(const Parts& parts) {
  std::unique_ptr<HistoryTerm> own(new HistoryTerm(parts));
  VARPULIS_CHECK(own->insist([&] { return own->open(parts.path_of); }, ns_per_minute));
  return own;
}

Result<void> HistoryTerm::insist(const std::function<Result<void>()>& attempt, std::int64_t patience) {
  cluster::Scheduler& scheduler = history_.scheduler_;
  for (const std::int64_t end = scheduler.now() + patience;; scheduler.pause(200 * ns_per_ms)) {
    Result<void> done = attempt();
    if (done || done.error().code() != ErrorCode::unavailable || !goes_on_() || scheduler.now() > end) return done;
  }
}

Result<void> HistoryTerm::open(const ModelShelf::PathOf& path_of) {
  VARPULIS_CHECK(history_.audit_mirror_.found());
  VARPULIS_CHECK(history_.alert_mirror_.found());
  VARPULIS_CHECK(audit_writer_.append({}));
  VARPULIS_CHECK(alert_writer_.append({}));
  VARPULIS_TRY(const std::vector<std::string> missing, models_.fetch(directory_, path_of));
  for (const std::string& name : missing)
    history_.options_.tell(
        true,
        fmt::format("the file of model {} is missing both locally and in etcd. Hint: upload the model again", name));
  return {};
}

Result<void> HistoryTerm::add(const std::vector<tenancy::AuditEntry>& entries) {
  VARPULIS_CHECK(audit_writer_.append(AuditReplica::record_of(entries)));
  history_.audit_mirror_.wake();
  return {};
}

Result<tenancy::AuditPage> HistoryTerm::read_audit(const tenancy::AuditFilter& filter, std::size_t entries_max,
                                                   std::string_view from) {
  VARPULIS_CHECK(insist([this] { return history_.audit_mirror_.catch_up(); }, catching_up_patience));
  return history_.audit_.read(filter, entries_max, from);
}

Result<void> HistoryTerm::add(const alerts::AlertChange& change) {
  const auto time_for = [](std::int64_t bytes) { return bytes * ns_per_s / alert_bytes_per_s; };
  const std::int64_t now = history_.scheduler_.now();
  if (const MutexLock lock(mutex_); change.adds_alerts() && alerts_paid_at_ > now + time_for(alert_burst_bytes)) {
    return Error(ErrorCode::unavailable,
                 fmt::format("the alert rate exceeds the replication limit of {} MB of compressed alerts per second. "
                             "Hint: reduce the number of alerts, for example with `.throttle`",
                             alert_bytes_per_s >> 20U));
  }
  VARPULIS_TRY(const std::size_t bytes, alert_writer_.append(alerts::AlertFile::record_of(change)));
  history_.alert_mirror_.wake();
  const MutexLock lock(mutex_);
  alerts_paid_at_ = std::max(alerts_paid_at_, now) + time_for(static_cast<std::int64_t>(bytes));
  return {};
}

Result<void> HistoryTerm::await_alerts() {
  return insist([this] { return history_.alert_mirror_.catch_up(); }, catching_up_patience);
}

void HistoryTerm::look_after() {
  constexpr std::int64_t sweep_interval = ns_per_minute;
  if (history_.scheduler_.now() - swept_at_ < sweep_interval) return;
  swept_at_ = history_.scheduler_.now();
  work_.add([this] {
    const Result<void> swept = models_.sweep(directory_, [this] { return add(std::vector<tenancy::AuditEntry>()); });
    if (!swept && goes_on_())
      history_.options_.tell(true, "cannot delete the files of removed models from etcd (retrying every minute): " +
                                       swept.error().message());
  });
}

}  // namespace varpulis::node
