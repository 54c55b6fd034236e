#include "live/source_report.h"

#include <algorithm>

namespace varpulis::live {
namespace {

JsonObject split_status_json(const SplitStatus& split) {
  JsonObject json;
  json.set("name", split.name).set("state", split_state_name(split.state)).set("queued", split.queued);
  if (split.event_time) json.set("event_time", format_time(EventTime{*split.event_time}));
  if (split.lag) json.set("lag", *split.lag);
  if (split.blocking_ns >= ns_per_s) json.set("blocking_seconds", split.blocking_ns / ns_per_s);
  if (split.is_wait_expired) json.set("wait_expired", true);
  return json;
}

}  // namespace

std::string_view split_state_name(catalog::SplitState state) {
  switch (state) {
    case catalog::SplitState::caught_up: return "caught_up";
    case catalog::SplitState::unreachable: return "unreachable";
    case catalog::SplitState::closed: return "closed";
    case catalog::SplitState::behind: break;
  }
  return "behind";  // also for a state of a later release
}

std::vector<const SplitStatus*> reported_splits(std::span<const SplitStatus> splits, std::size_t count) {
  std::vector<const SplitStatus*> chosen;
  chosen.reserve(splits.size());
  for (const SplitStatus& split : splits) chosen.push_back(&split);
  if (chosen.size() <= count) return chosen;
  std::ranges::stable_sort(chosen, std::greater(), [](const SplitStatus* split) {
    return std::tuple(split->is_wait_expired, split->blocking_ns, split->lag.value_or(0));
  });
  chosen.resize(count);
  std::ranges::sort(chosen);
  return chosen;
}

void add_order_members(JsonObject& to, const IntakeStatistics::Connector& source,
                       std::span<const SourceQuality> qualities) {
  if (!source.splits.empty()) {
    JsonList splits;
    for (const SplitStatus* split : reported_splits(source.splits)) splits.add(split_status_json(*split));
    to.set("splits", splits).set("split_count", source.splits.size());
  }
  if (source.waits_expired > 0) to.set("waits_expired", source.waits_expired);
  if (source.overflows > 0) to.set("overflows", source.overflows);
  const auto quality = std::ranges::find(qualities, source.name, &SourceQuality::connector);
  if (quality == qualities.end()) return;
  if (quality->out_of_order > 0) to.set("out_of_order", quality->out_of_order);
  if (quality->outliers > 0) to.set("outliers", quality->outliers);
  if (quality->unread > 0) to.set("unread", quality->unread);
}

}  // namespace varpulis::live
