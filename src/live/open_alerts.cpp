#include "live/open_alerts.h"

#include <algorithm>

#include "base/json_writer.h"
#include "base/time.h"
#include "codec/json_value.h"
#include "data/members.h"
#include "state/snapshot.h"

namespace varpulis::live {

OpenAlerts::Identity OpenAlerts::identity_of(std::string_view record) {
  const data::Value alert = codec::parse_json(record);
  const std::optional<data::Map> labels =
      alert.kind() == data::Kind::map ? data::object_member(alert.as_map(), "labels") : std::nullopt;
  if (!labels) return {std::string(), std::string(), std::string(record)};
  return {data::text_member(*labels, "alertname"), data::text_member(*labels, "key"),
          data::json_text_of(data::Value::map(*labels))};
}

void OpenAlerts::note_change(const Identity& identity) {
  repeated_.erase(identity);
  changed_.insert(identity);
}

void OpenAlerts::forget_end(const Identity& identity) {
  const auto found = ended_.find(identity);
  if (found == ended_.end()) return;
  ended_bytes_ -= found->second.record.size();
  repeated_.erase(identity);
  ended_.erase(found);
}

bool OpenAlerts::raise(const Raised& raised, std::int64_t now) {
  const std::string& record = raised.record;
  const Identity identity = identity_of(record);
  forget_end(identity);
  const auto known = alerts_.find(identity);
  const bool is_new = known == alerts_.end();
  const std::size_t bytes = bytes_ + record.size() - (is_new ? 0 : known->second.record.size());
  if (is_new && bytes > bytes_max) return false;
  Entry& entry = alerts_[identity];
  const bool starts = is_new || entry.ends_at <= now;
  if (starts) entry.starts_at = now;
  entry.time = starts ? raised.time : std::max(entry.time, raised.time);
  entry.ends_at = raised.ends_at;
  if (starts || raised.sequence) entry.sequence = raised.sequence;
  if (starts) entry.may_be_replayed = raised.may_be_replayed;
  entry.unlisted_since = INT64_MAX;
  if (bytes > bytes_max) return false;
  bytes_ = bytes;
  entry.record = record;
  note_change(identity);
  return true;
}

void OpenAlerts::resolve(const std::string& name, const std::string& key, EventTime time, std::int64_t now) {
  for (auto each = alerts_.lower_bound({name, key, std::string()});
       each != alerts_.end() && std::get<0>(each->first) == name && std::get<1>(each->first) == key; ++each) {
    if (each->second.ends_at <= now || each->second.time > time) continue;
    each->second.ends_at = now;
    note_change(each->first);
  }
}

std::size_t OpenAlerts::follow(const catalog::AlertSnapshot& snapshot, std::int64_t now) {
  if (!snapshot.groups) return 0;
  using Group = std::pair<std::string_view, std::string_view>;
  constexpr std::int64_t clock_skew = 5 * ns_per_s;
  std::map<Group, std::int64_t> ends;
  for (const catalog::SentAlertGroup& group : *snapshot.groups) {
    std::int64_t& known = ends[Group(group.rule, group.key)];
    known = group.resolved_at == 0 ? INT64_MAX : std::max(known, group.resolved_at);
  }
  std::size_t deleted = 0;
  for (auto& [identity, entry] : alerts_) {
    if (entry.ends_at <= now || !entry.sequence || *entry.sequence > snapshot.sequence) continue;
    const auto found = ends.find(Group(std::get<0>(identity), std::get<1>(identity)));
    // An older resolution means that the store failed to write this alert.
    const bool is_listed =
        found != ends.end() && (entry.may_be_replayed || found->second >= entry.starts_at - clock_skew);
    entry.unlisted_since = is_listed ? INT64_MAX : std::min(entry.unlisted_since, now);
    if (is_listed ? found->second == INT64_MAX : now - entry.unlisted_since < unlisted_max) continue;
    if (!is_listed) ++deleted;
    entry.ends_at = now;
    note_change(identity);
  }
  return deleted;
}

void OpenAlerts::make_all_due() {
  for (const auto& [identity, entry] : alerts_) {
    if (!changed_.contains(identity)) repeated_.insert(repeated_.end(), identity);
  }
  for (const auto& [identity, entry] : ended_) repeated_.insert(identity);
}

std::string OpenAlerts::take_line(const Identity& identity, std::int64_t now, std::int64_t lifetime) {
  if (const auto ended = ended_.find(identity); ended != ended_.end()) {
    const Entry& sent = ended->second;
    if (now - sent.ends_at <= end_resent_for) return timed(sent.record, sent.starts_at, sent.ends_at);
    forget_end(identity);
    return {};
  }
  const auto found = alerts_.find(identity);
  Entry& entry = found->second;
  std::string line = timed(entry.record, entry.starts_at, std::min(entry.ends_at, now + lifetime));
  if (entry.ends_at > now) return line;
  bytes_ -= entry.record.size();
  if (ended_bytes_ + entry.record.size() <= bytes_max) {
    ended_bytes_ += entry.record.size();
    ended_.emplace(identity, std::move(entry));
  }
  alerts_.erase(found);
  return line;
}

std::string OpenAlerts::take_due(std::int64_t now, std::int64_t lifetime, std::size_t bytes_wanted) {
  std::string lines;
  // Each set gets half, so that constant changes cannot delay the other alerts until they expire.
  for (std::set<Identity>* const waiting : {&changed_, &repeated_}) {
    for (const std::size_t begin = lines.size(); !waiting->empty() && lines.size() - begin <= bytes_wanted / 2;) {
      const auto next = waiting->extract(waiting->begin());
      lines += take_line(next.value(), now, lifetime);
    }
  }
  return lines;
}

std::string OpenAlerts::timed(std::string_view record, std::int64_t starts_at, std::int64_t ends_at) {
  // Alertmanager rejects an end before the start, which a clock adjustment could cause.
  const std::string times = JsonObject()
                                .set("startsAt", format_time(EventTime{std::min(starts_at, ends_at)}))
                                .set("endsAt", format_time(EventTime{ends_at}))
                                .text();
  return fmt::format("{}, {}\n", record.substr(0, record.size() - 1), times.substr(1));
}

std::string OpenAlerts::save() const {
  state::SnapshotWriter to;
  for (const auto& [identity, entry] : alerts_) {
    to.put(entry.record);
    to.put(entry.starts_at);
    to.put(entry.ends_at);
    to.put(entry.time);
    to.put(entry.sequence.has_value());
  }
  return to.take();
}

Result<OpenAlerts> OpenAlerts::load(std::string_view bytes) {
  OpenAlerts loaded;
  for (state::SnapshotReader from(bytes); !from.at_end();) {
    Entry entry;
    VARPULIS_CHECK(from.get(entry.record));
    VARPULIS_CHECK(from.get(entry.starts_at));
    VARPULIS_CHECK(from.get(entry.ends_at));
    VARPULIS_CHECK(from.get(entry.time));
    bool is_stored = false;
    VARPULIS_CHECK(from.get(is_stored));
    if (is_stored) entry.sequence = 0;  // the feed has no snapshot until the store has the alerts of the checkpoint
    loaded.bytes_ += entry.record.size();
    Identity identity = identity_of(entry.record);
    loaded.alerts_.emplace(std::move(identity), std::move(entry));
  }
  loaded.make_all_due();
  return loaded;
}

}  // namespace varpulis::live
