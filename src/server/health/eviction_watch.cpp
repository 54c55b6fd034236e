#include "server/health/eviction_watch.h"

#include <array>
#include <cstdlib>

#include "base/digits.h"

namespace varpulis::server {
namespace {

/// Omits the cache of `.enrich`, whose evicted entries are looked up again. A withheld alert is a loss of the same kind.
constexpr std::array eviction_counters = {catalog::Counter::forgotten_key,  catalog::Counter::join_buffer_full,
                                          catalog::Counter::run_evicted,    catalog::Counter::search_abandoned,
                                          catalog::Counter::released_early, catalog::Counter::alert_withheld};

std::string eviction_message(const std::string& stream, catalog::Counter counter, std::uint64_t count) {
  if (counter == catalog::Counter::alert_withheld)
    return fmt::format("stream `{}` withheld {} {} that depended on events from before the rule was added or reset",
                       stream, grouped(count), count == 1 ? "alert" : "alerts");
  if (counter == catalog::Counter::search_abandoned)
    return fmt::format("stream `{}` may be missing matches ({}: {})", stream, catalog::describe(counter),
                       grouped(count));
  if (counter == catalog::Counter::released_early)
    return fmt::format("stream `{}` has reached its memory budget, so results may be wrong ({}: {})", stream,
                       catalog::describe(counter), grouped(count));
  return fmt::format("stream `{}` has evicted state, so results may be missing or repeated ({}: {})", stream,
                     catalog::describe(counter), grouped(count));
}

std::string_view eviction_hint(catalog::Counter counter) {
  if (counter == catalog::Counter::alert_withheld)
    return "no action is needed; alerts resume when the rule has seen a whole period";
  if (counter == catalog::Counter::search_abandoned)
    return "make the conditions of repeated variables exclude each other, or add WITHIN";
  if (counter == catalog::Counter::released_early)
    return "raise --max-program-memory, or shorten the watermark or the earlier window";
  return "raise --max-program-memory or the operator's own limit, or shorten the time for which the rule stores state";
}

}  // namespace

void EvictionWatch::observe(const hosting::Numbers& numbers, std::int64_t date) {
  // Rebuilding the map removes what a new version no longer has.
  auto former = std::exchange(evictions_, {});
  for (const engine::StreamStatistics& stream : numbers.engine.streams) {
    for (const catalog::Counter counter : eviction_counters) {
      const auto index = static_cast<std::size_t>(counter);
      if (index >= stream.counters.size() || stream.counters[index] == 0) continue;
      const Key key(stream.name, counter);
      Evictions& own = evictions_[key] = former[key];
      const bool has_changed = std::exchange(own.count, stream.counters[index]) != stream.counters[index];
      if (has_changed || own.last_at > date) own.last_at = date;  // the clock may have been set back
    }
  }
}

void EvictionWatch::add_issues(std::vector<HealthIssue>& issues, std::int64_t date) const {
  for (const auto& [key, own] : evictions_) {
    if (date - own.last_at >= issue_duration) continue;
    const hosting::CauseCode code = key.second == catalog::Counter::alert_withheld
                                        ? hosting::CauseCode("alerts_withheld")
                                        : hosting::CauseCode("state_evicted");
    issues.push_back({.cause = {code, eviction_message(key.first, key.second, own.count)},
                      .stream = key.first,
                      .counter = catalog::name(key.second),
                      .count = own.count});
  }
}

std::vector<std::string> EvictionWatch::take_warnings() {
  std::vector<std::string> warnings;
  for (auto& [key, own] : evictions_) {
    if (std::abs(own.last_at - own.logged_at) < issue_duration) continue;
    own.logged_at = own.last_at;
    warnings.push_back(
        fmt::format("{}. Hint: {}", eviction_message(key.first, key.second, own.count), eviction_hint(key.second)));
  }
  return warnings;
}

}  // namespace varpulis::server
