#include "backtest/alert_bits.h"

namespace varpulis::backtest {

AlertBits::AlertBits(const Scorer& scorer, const data::Rows& rows, const std::vector<Scorer::Timeline>& timelines,
                     const RaiseTimes& times, std::uint32_t stage)
    : scorer_(scorer), is_later_(rows.size(), false), is_hit_(rows.size(), false) {
  for (std::uint32_t i = 0; i < rows.size(); ++i) {
    const EventTime time = rows.time(i);
    if (scorer.half(time) == 1) is_later_.set(i);
    scorer.for_each_incident(timelines.empty() ? 0 : timelines[i], time, [&](std::uint32_t incident) {
      is_hit_.set(i);
      if (scorer.finds(incident, time)) hits_[incident].push_back({.raised = times.of_row(stage, rows, i), .row = i});
    });
  }
  for (auto& [incident, hits] : hits_) {
    if (!std::ranges::is_sorted(hits, {}, &Hit::raised)) std::ranges::sort(hits, {}, &Hit::raised);
  }
}

void AlertBits::add(Tally& tally, const data::Bitmap& alerts) const {
  const auto count = [](std::uint64_t word) { return word == 0 ? 0 : static_cast<std::uint64_t>(std::popcount(word)); };
  std::uint64_t any_hit = 0;
  for (std::size_t w = 0; w < alerts.word_count(); ++w) {
    const std::uint64_t word = alerts.words()[w];
    if (word == 0) continue;
    const std::uint64_t later = is_later_.words()[w];
    const std::uint64_t hit = word & is_hit_.words()[w];
    any_hit |= hit;
    if (!scorer_.counts_alerts()) continue;
    tally.alerts[0] += count(word & ~later);
    tally.alerts[1] += count(word & later);
    tally.hits[0] += count(hit & ~later);
    tally.hits[1] += count(hit & later);
  }
  if (any_hit == 0) return;
  for (const auto& [incident, hits] : hits_) {
    if (!tally.first_raised.empty() && tally.first_raised[incident] <= hits.front().raised) continue;
    const auto first = std::ranges::find_if(hits, [&](const Hit& hit) { return alerts[hit.row]; });
    if (first != hits.end()) scorer_.add_raised(tally, incident, first->raised);
  }
}

}  // namespace varpulis::backtest
