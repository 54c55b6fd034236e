#include "server/health/loss_watch.h"

#include <array>
#include <utility>

#include "base/digits.h"

namespace varpulis::server {
namespace {

/// Rows that a rule could not evaluate. A condition that is false is not among them.
constexpr std::array loss_counters = {
    catalog::Counter::condition_without_value, catalog::Counter::dropped_by_map, catalog::Counter::not_sent,
    catalog::Counter::lookup_failed,           catalog::Counter::late,           catalog::Counter::join_without_key};

std::uint64_t count_of(const engine::StreamStatistics& stream, catalog::Counter counter) {
  const auto index = static_cast<std::size_t>(counter);
  return index < stream.counters.size() ? stream.counters[index] : 0;
}

std::string loss_text(LossWindow::Counts loss) {
  return fmt::format("{} of {}", grouped(loss.lost), grouped(loss.total));
}

std::string_view drop_reason(catalog::Counter counter) {
  return counter == catalog::Counter::condition_without_value ? "a field in a condition is missing or invalid"
                                                              : catalog::describe(counter);
}

}  // namespace

void LossWatch::observe(const hosting::Numbers& numbers, std::int64_t date) {
  records_.observe({.lost = numbers.read.bad_records, .total = numbers.read.bad_records + numbers.read.events}, date);

  // Rebuilding the maps removes what a new version no longer has.
  auto former_streams = std::exchange(streams_, {});
  for (const engine::StreamStatistics& each : numbers.engine.streams) {
    Stream& stream = streams_[each.name] = std::move(former_streams[each.name]);
    for (const catalog::Counter counter : loss_counters) {
      std::uint64_t lost = count_of(each, counter);
      // A watchlist drops most rows on purpose.
      if (counter == catalog::Counter::lookup_failed)
        lost -= std::min(lost, count_of(each, catalog::Counter::lookup_missed));
      if (lost == 0) stream.drops.erase(counter);
      else
        stream.drops.try_emplace(counter, stream.input)
            .first->second.observe({.lost = lost, .total = each.rows_in}, date);
    }
    stream.input.observe({.total = each.rows_in}, date);
  }

  std::map<std::string, LossWindow::Counts> by_connector;
  for (const live::SinkStatistics& sink : numbers.sinks) {
    by_connector[sink.connector].lost += sink.refused;
    by_connector[sink.connector].total += sink.refused + sink.sent;
  }
  std::erase_if(sinks_, [&](const auto& each) { return !by_connector.contains(each.first); });
  for (const auto& [connector, counts] : by_connector) sinks_[connector].observe(counts, date);
}

void LossWatch::add_issues(std::vector<HealthIssue>& issues, std::int64_t date) const {
  if (const auto loss = records_.excess(date)) {
    issues.push_back({.cause = {"bad_records", fmt::format("{} recent records could not be parsed", loss_text(*loss))},
                      .count = loss->lost,
                      .total = loss->total});
  }
  for (const auto& [stream, watched] : streams_) {
    for (const auto& [counter, window] : watched.drops) {
      const auto loss = window.excess(date);
      if (!loss) continue;
      std::string message =
          fmt::format("stream `{}` dropped {} recent rows ({})", stream, loss_text(*loss), drop_reason(counter));
      issues.push_back({.cause = {"rows_dropped", std::move(message)},
                        .stream = stream,
                        .counter = catalog::name(counter),
                        .count = loss->lost,
                        .total = loss->total});
    }
  }
  for (const auto& [connector, window] : sinks_) {
    const auto loss = window.excess(date);
    if (!loss) continue;
    std::string message = fmt::format("sink `{}` rejected {} recent rows", connector, loss_text(*loss));
    issues.push_back({.cause = {.code = "rows_rejected", .message = std::move(message), .connector = connector},
                      .count = loss->lost,
                      .total = loss->total});
  }
}

}  // namespace varpulis::server
