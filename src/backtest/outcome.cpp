#include "backtest/outcome.h"

#include <numeric>
#include <tuple>

namespace varpulis::backtest {
namespace {

std::optional<double> share(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return std::nullopt;
  return static_cast<double>(part) / static_cast<double>(whole);
}

}  // namespace

std::optional<double> Score::precision() const { return share(hits, alerts); }
std::optional<double> Score::recall() const { return share(found, incidents); }

std::optional<double> Score::f1() const {
  if (incidents == 0) return std::nullopt;
  // One division of whole numbers, so that equal scores are equal.
  return share(2 * hits * found, hits * incidents + found * alerts).value_or(0);
}

std::optional<std::size_t> Outcome::chosen() const {
  if (scores[ranking.front()][earlier].found == 0) return std::nullopt;
  return ranking.front();
}

Scores scores_of(const Tally& tally, const Incidents& incidents, const std::array<Half, 2>& halves) {
  __extension__ using Sum = unsigned __int128;
  Scores scores;
  for (const std::size_t half : {earlier, later}) {
    Score& score = scores[half];
    score = {.alerts = tally.alerts[half], .hits = tally.hits[half], .incidents = halves[half].incidents.size()};
    if (tally.first_raised.empty()) continue;
    Sum waited = 0;
    for (const std::uint32_t incident : halves[half].incidents) {
      EventTime raised = tally.first_raised[incident];
      if (raised == EventTime::max()) continue;
      if (raised == raised_at_end) {
        // Without a deadline, nothing but the end of the input would have raised it.
        const auto continued = tally.continued.find(incident);
        raised = continued == tally.continued.end() ? halves[later].to : continued->second;
      }
      ++score.found;
      const EventTime start = std::min(std::max(incidents.all[incident].start, halves[earlier].from), raised);
      waited += static_cast<std::uint64_t>(raised.ns) - static_cast<std::uint64_t>(start.ns);
    }
    if (score.found > 0) score.time_to_alert = static_cast<std::uint64_t>(waited / score.found);
  }
  return scores;
}

std::vector<std::size_t> ranking_of(const std::vector<Scores>& scores) {
  std::vector<std::size_t> ranking(scores.size());
  std::iota(ranking.begin(), ranking.end(), std::size_t{0});
  std::ranges::stable_sort(ranking, {}, [&](std::size_t combination) {
    const Score& score = scores[combination][earlier];
    return std::tuple(-score.f1().value_or(0), score.time_to_alert.value_or(UINT64_MAX), score.alerts - score.hits);
  });
  return ranking;
}

}  // namespace varpulis::backtest
