#include "hosting/saved_alerts.h"
#include "data/json_tree.h"

#include <algorithm>

namespace varpulis::hosting {
namespace {

void save_alert(const Alert& alert, state::SnapshotWriter& to) {
  for (const auto* const text :
       {&alert.rule, &alert.key, &alert.fingerprint, &alert.summary, &alert.details, &alert.values})
    to.put(*text);
  to.put(alert.time);
  to.put(alert.position);
  to.put(alert.resolve_after);
  to.put(alert.is_silenced);
  to.put(std::uint64_t{alert.trackers.size()});
  for (const std::string& connector : alert.trackers) to.put(connector);
}

Result<void> load_alert(state::SnapshotReader& from, Alert& alert) {
  for (auto* const text : {&alert.rule, &alert.key, &alert.fingerprint, &alert.summary, &alert.details, &alert.values})
    VARPULIS_CHECK(from.get(*text));
  VARPULIS_CHECK(from.get_numbers(alert.time, alert.position, alert.resolve_after));
  VARPULIS_CHECK(from.get(alert.is_silenced));
  std::uint64_t trackers = 0;
  VARPULIS_CHECK(from.get(trackers));
  for (; trackers > 0; --trackers) VARPULIS_CHECK(from.get(alert.trackers.emplace_back()));
  return {};
}

Result<void> load_resolution(state::SnapshotReader& from, AlertResolution& resolution) {
  VARPULIS_CHECK(from.get(resolution.rule));
  VARPULIS_CHECK(from.get(resolution.key));
  return from.get_numbers(resolution.time, resolution.position);
}

}  // namespace

void save_alerts(const Alerts& alerts, state::SnapshotWriter& to) {
  to.put(alerts.missed);
  to.put(std::uint64_t{alerts.list.size()});
  to.put(std::uint64_t{alerts.resolutions.size()});
  for (const Alert& alert : alerts.list) save_alert(alert, to);
  for (const AlertResolution& resolution : alerts.resolutions) {
    to.put(resolution.rule);
    to.put(resolution.key);
    to.put(resolution.time);
    to.put(resolution.position);
  }
}

Result<std::vector<Alerts>> load_alerts(std::string_view bytes) {
  std::vector<Alerts> batches;
  for (state::SnapshotReader from(bytes); !from.at_end();) {
    Alerts& batch = batches.emplace_back();
    std::uint64_t alerts = 0, resolutions = 0;
    VARPULIS_CHECK(from.get_numbers(batch.missed, alerts, resolutions));
    for (; alerts > 0; --alerts) VARPULIS_CHECK(load_alert(from, batch.list.emplace_back()));
    for (; resolutions > 0; --resolutions) VARPULIS_CHECK(load_resolution(from, batch.resolutions.emplace_back()));
    batch.missed += std::erase_if(batch.list, [](const Alert& alert) { return !has_valid_json(alert); });
  }
  return batches;
}

bool has_valid_json(const Alert& alert) {
  const auto is_object = [](std::string json) {
    // Events may have any encoding.
    std::ranges::replace_if(json, [](char c) { return static_cast<unsigned char>(c) >= 0x80; }, '?');
    return json.starts_with("{\"") && data::is_valid_json(json);
  };
  return is_object(alert.summary) && is_object(alert.details);
}

}  // namespace varpulis::hosting
