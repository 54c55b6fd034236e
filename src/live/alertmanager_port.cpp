#include "live/alertmanager_port.h"

#include <algorithm>

#include "codec/json_value.h"
#include "data/members.h"

namespace varpulis::live {
namespace {

/// The label keeps equally named rules of two pipelines apart.
std::string with_pipeline_and_link(const std::string& record, const std::string& pipeline, const std::string& link) {
  const data::Value parsed = codec::parse_json(record);
  if (parsed.kind() != data::Kind::map) return record;
  data::Map alert = parsed.as_map(), labels = data::object_member(alert, "labels").value_or(data::Map());
  if (labels.find("pipeline") == nullptr) labels.set("pipeline", data::Value::text(pipeline));
  alert.set("labels", data::Value::map(std::move(labels)));
  if (!link.empty()) alert.set("generatorURL", data::Value::text(link));
  return data::json_text_of(data::Value::map(std::move(alert)));
}

}  // namespace

AlertmanagerPort::AlertmanagerPort(const catalog::ConnectorSettings& settings, std::unique_ptr<catalog::Sink> opened,
                                   Clock& clock, const catalog::SinkHost& host,
                                   std::shared_ptr<const catalog::AlertFeed> feed)
    : connector_(settings.connector),
      clock_(clock),
      tell_(host.tell),
      feed_(std::move(feed)),
      queue_(settings.connector, std::move(opened), clock, host),
      resent_at_(clock.now()),
      flushed_at_(resent_at_),
      follows_at_(resent_at_),
      recovers_until_(resent_at_ + 10 * ns_per_s) {
  if (const data::Value* const given = settings.find("resend_interval"))
    resend_interval_ = static_cast<std::int64_t>(given->as_duration());
}

OpenAlerts::Raised AlertmanagerPort::raised_by(const data::Rows& rows, std::size_t i, std::int64_t now) {
  OpenAlerts::Raised raised{.record = {}, .time = rows.time(i)};
  sink().encode(rows, i, 1, raised.record);
  raised.record.pop_back();
  const data::Column* const delays = rows.batch->find("resolve_after");
  const data::Value delay = delays == nullptr ? data::Value() : delays->value(rows.row(i));
  if (delay.kind() == data::Kind::duration && delay.as_duration() > 0 &&
      std::cmp_less(delay.as_duration(), INT64_MAX - now))
    raised.ends_at = now + static_cast<std::int64_t>(delay.as_duration());
  if (!feed_) return raised;
  raised.may_be_replayed = clock_.now() < recovers_until_;
  const std::optional<catalog::AlertIdentity> stored = feed_->identify(rows, i);
  if (stored) raised.sequence = last_sequence_ = stored->sequence;
  raised.record = with_pipeline_and_link(raised.record, feed_->pipeline(), stored ? stored->link : std::string());
  return raised;
}

void AlertmanagerPort::add(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (skips_) return;
  const std::int64_t now = clock_.date();
  std::string untracked;
  for (std::size_t i = begin; i < begin + count; ++i) {
    const OpenAlerts::Raised raised = raised_by(rows, i, now);
    if (open_.raise(raised, now)) continue;
    untracked += OpenAlerts::timed(raised.record, now, std::min(raised.ends_at, now + lifetime()));
    if (++overflowed_ == 1 && tell_) tell_(overflow_message());
  }
  if (!untracked.empty()) take_up(untracked);
}

void AlertmanagerPort::follow_store() {
  follows_at_ = clock_.now() + ns_per_s;
  const std::size_t deleted = open_.follow(feed_->snapshot(), clock_.date());
  if (deleted > 0 && tell_)
    tell_(fmt::format("{}: ended {} of the open alerts in Alertmanager, because the alert store no longer lists them",
                      connector_, deleted));
}

/// Recovery restores alerts that a user may have resolved since, so shortly after a start the store is consulted first.
bool AlertmanagerPort::awaits_store() {
  if (!feed_ || clock_.now() >= recovers_until_) return false;
  const catalog::AlertSnapshot snapshot = feed_->snapshot();
  if (!snapshot.groups || snapshot.sequence < last_sequence_) return true;
  follow_store();
  return false;
}

void AlertmanagerPort::take_up(std::string_view records) {
  queue_.take_up(records);
  is_sending_ = true;
}

Result<void> AlertmanagerPort::flush() {
  VARPULIS_CHECK(queue_.flush());
  flushed_at_ = clock_.now();
  if (feed_ && open_.size() > 0 && flushed_at_ >= follows_at_) follow_store();
  if (flushed_at_ - resent_at_ >= resend_interval_) {
    resent_at_ = flushed_at_;
    open_.make_all_due();
  }
  // Nothing is queued behind unanswered records, so an outage builds no backlog of outdated states.
  is_sending_ = queue_.statistics().waiting > 0;
  if (!is_sending_) queued_due_since_.reset();
  if (!due_since_) due_since_ = flushed_at_;
  if (!is_sending_ && open_.due() > 0 && !awaits_store()) {
    take_up(open_.take_due(clock_.date(), lifetime(), AlertPort::held_bytes_max / 8));
    queued_due_since_ = due_since_;
  }
  if (open_.due() == 0) due_since_.reset();
  return check();
}

std::optional<std::int64_t> AlertmanagerPort::flushes_at() const {
  if (is_sending_ || open_.due() > 0) return flushed_at_ + 50 * ns_per_ms;
  if (open_.size() == 0) return open_.resends_ends() ? std::optional(resent_at_ + resend_interval_) : std::nullopt;
  return std::min<std::int64_t>(resent_at_ + resend_interval_, feed_ ? follows_at_ : INT64_MAX);
}

Result<bool> AlertmanagerPort::settle() {
  VARPULIS_CHECK(flush());
  return true;
}

Result<void> AlertmanagerPort::deliver() {
  recovers_until_ = clock_.now();
  for (;;) {
    resent_at_ = clock_.now();
    VARPULIS_CHECK(flush());
    VARPULIS_CHECK(queue_.deliver());
    if (open_.due() == 0 || queue_.statistics().waiting > 0) return {};
  }
}

void AlertmanagerPort::give_up(bool is_kept) {
  if (!is_kept) {
    queue_.withhold(true);
    queue_.take_up(open_.take_due(clock_.date(), lifetime(), SIZE_MAX));
  }
  queue_.give_up(is_kept);
}

std::string AlertmanagerPort::overflow_message() const {
  return fmt::format(
      "{}: open alerts exceed the limit of {} MB, so {} sent only once and will expire in Alertmanager. Hint: end "
      "alerts with `resolve: true` or `resolve_after:`",
      connector_, OpenAlerts::bytes_max >> 20U,
      overflowed_ == 1 ? "1 alert was" : fmt::format("{} alerts were", overflowed_));
}

std::vector<std::string> AlertmanagerPort::losses() const {
  std::vector<std::string> lines = queue_.losses();
  if (overflowed_ > 0) lines.push_back(overflow_message());
  return lines;
}

SinkStatistics AlertmanagerPort::statistics() {
  SinkStatistics all = queue_.statistics();
  if (all.waiting > 0 && queued_due_since_)
    all.oldest_row_ns = std::max(all.oldest_row_ns, clock_.now() - *queued_due_since_);
  if (open_.due() > 0 && due_since_) all.oldest_row_ns = std::max(all.oldest_row_ns, clock_.now() - *due_since_);
  all.waiting += open_.due();
  return all;
}

}  // namespace varpulis::live
