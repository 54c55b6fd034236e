#include "apps/varpulis/run/live_statistics.h"

#include <filesystem>

#include "apps/options/text_table.h"
#include "apps/varpulis/text/listing.h"
#include "base/digits.h"
#include "data/text.h"
#include "live/source_report.h"
#include "report/number_text.h"

namespace varpulis::app {
namespace {

double seconds(std::int64_t ns) { return static_cast<double>(ns) / static_cast<double>(ns_per_s); }

std::string time_text(std::int64_t ns) { return ns == 0 ? std::string() : format_time(EventTime{ns}); }

std::string state_text(const live::IntakeStatistics::Connector& connector) {
  if (!connector.is_connected) return "open";
  return fmt::format("{} since {}", *connector.is_connected ? "connected" : "waiting", time_text(connector.since));
}

std::string state_text(const live::SinkStatistics& sink) {
  if (sink.waits_ns > 0)
    return fmt::format("waiting for {}: {}", data::format_duration(static_cast<std::uint64_t>(sink.waits_ns)),
                       sink.state);
  return sink.state.empty() ? "open" : sink.state;
}

std::uint64_t messages(const live::IntakeStatistics& input) {
  std::uint64_t sum = 0;
  for (const auto& connector : input.connectors) sum += connector.messages;
  return sum;
}

/// Messages that are still at the other side.
std::uint64_t lag_of(const live::IntakeStatistics::Connector& connector) {
  std::uint64_t sum = 0;
  for (const auto& [part, lag] : connector.lags) sum += lag;
  return sum;
}

std::string sources_table(const live::IntakeStatistics& input) {
  TableColumn from{.heading = "from", .cells = {}}, came{.heading = "messages", .cells = {}, .is_number = true},
      lag{.heading = "lag", .cells = {}, .is_number = true, .is_optional = true}, last{.heading = "last message", .cells = {}, .is_optional = true},
      state{.heading = "state", .cells = {}};
  for (const auto& connector : input.connectors) {
    from.cells.push_back(connector.name);
    came.cells.push_back(grouped(connector.messages));
    lag.cells.push_back(connector.lags.empty() ? "" : grouped(lag_of(connector)));
    last.cells.push_back(time_text(connector.last_message));
    state.cells.push_back(state_text(connector));
  }
  return text_table({std::move(from), std::move(came), std::move(lag), std::move(last), std::move(state)}, 2);
}

/// By partition, the largest ones first.
std::string lags_text(const live::IntakeStatistics::Connector& connector) {
  static constexpr std::size_t shown_max = 8;
  std::vector<std::pair<std::uint64_t, std::string_view>> lags;
  for (const auto& [part, lag] : connector.lags) {
    if (lag > 0) lags.emplace_back(lag, part);
  }
  if (lags.empty()) return {};
  std::ranges::stable_sort(lags, std::greater(), [](const auto& each) { return each.first; });
  std::string text = fmt::format("\n  lag of {}:", connector.name);
  for (std::size_t i = 0; i < std::min(lags.size(), shown_max); ++i) text += fmt::format("{} {} {}", i == 0 ? "" : " ·", lags[i].second, grouped(lags[i].first));
  if (lags.size() > shown_max) text += fmt::format(" · and {} more with less lag", lags.size() - shown_max);
  return text + "\n";
}

std::string split_state_text(const live::SplitStatus& split) {
  std::string text(live::split_state_name(split.state));
  std::ranges::replace(text, '_', ' ');
  if (split.is_wait_expired) return text + ", max_wait expired";
  if (split.blocking_ns < ns_per_s) return text;
  return text + ", blocking for " + data::format_duration(static_cast<std::uint64_t>(split.blocking_ns));
}

/// Empty for a single split, which the table of sources describes.
std::string splits_table(const live::IntakeStatistics& input) {
  static constexpr std::size_t shown_max = 16;  // per connector
  TableColumn from{.heading = "from", .cells = {}}, name{.heading = "split", .cells = {}, .is_optional = true},
      time{.heading = "event time", .cells = {}, .is_optional = true},
      lag{.heading = "lag", .cells = {}, .is_number = true, .is_optional = true},
      queued{.heading = "queued", .cells = {}, .is_number = true}, state{.heading = "state", .cells = {}};
  std::size_t total = 0;
  for (const auto& connector : input.connectors) {
    total += connector.splits.size();
    for (const live::SplitStatus* split : live::reported_splits(connector.splits, shown_max)) {
      from.cells.push_back(connector.name);
      name.cells.push_back(split->name);
      time.cells.push_back(split->event_time ? format_time(EventTime{*split->event_time}) : "");
      lag.cells.push_back(split->lag ? grouped(*split->lag) : "");
      queued.cells.push_back(grouped(split->queued));
      state.cells.push_back(split_state_text(*split));
    }
  }
  if (total < 2) return {};
  const std::size_t omitted = total - from.cells.size();
  return "\n" +
         text_table(
             {std::move(from), std::move(name), std::move(time), std::move(lag), std::move(queued), std::move(state)},
             2) +
         (omitted == 0 ? "" : fmt::format("  and {} more\n", grouped(omitted)));
}

std::string order_counts_text(const LiveStatistics& statistics) {
  std::string text;
  const auto add = [&](std::string_view connector, std::string_view what, std::uint64_t count) {
    if (count > 0) text += fmt::format("  {}: {}: {}\n", connector, what, grouped(count));
  };
  for (const auto& connector : statistics.input.connectors) {
    add(connector.name, "waits ended by max_wait", connector.waits_expired);
    add(connector.name, "merge buffer overflows", connector.overflows);
  }
  for (const live::SourceQuality& source : statistics.quality) {
    add(source.connector, "events that missed a deadline", source.out_of_order);
    add(source.connector, "events that no stream reads", source.unread);
  }
  return text.empty() ? text : "\n" + text;
}

JsonObject live_source_json(const live::IntakeStatistics::Connector& connector,
                            std::span<const live::SourceQuality> quality) {
  JsonObject json;
  json.set("connector", connector.name);
  json.set("state", !connector.is_connected ? "open" : *connector.is_connected ? "connected" : "waiting");
  json.set("messages", connector.messages);
  if (connector.is_connected) json.set("since", time_text(connector.since));
  if (connector.last_message > 0) json.set("last_message", time_text(connector.last_message));
  JsonObject lags;
  for (const auto& [part, lag] : connector.lags) lags.set(part, lag);
  if (!connector.lags.empty()) json.set("lag", lags);
  live::add_order_members(json, connector, quality);
  return json;
}

std::string sinks_table(const std::vector<live::SinkStatistics>& sinks) {
  TableColumn to{.heading = "to", .cells = {}}, sent{.heading = "rows sent", .cells = {}, .is_number = true},
      waiting{.heading = "waiting", .cells = {}, .is_number = true},
      refused{.heading = "rejected", .cells = {}, .is_number = true},
      retries{.heading = "retries", .cells = {}, .is_number = true}, state{.heading = "state", .cells = {}};
  for (const live::SinkStatistics& sink : sinks) {
    to.cells.push_back(sink.connector);
    sent.cells.push_back(grouped(sink.sent));
    waiting.cells.push_back(grouped(sink.waiting));
    refused.cells.push_back(grouped(sink.refused));
    retries.cells.push_back(grouped(sink.retries));
    state.cells.push_back(state_text(sink));
  }
  return text_table({std::move(to), std::move(sent), std::move(waiting), std::move(refused), std::move(retries),
                     std::move(state)},
                    2);
}

}  // namespace

std::optional<std::int64_t> newest_age(const std::string& folder) {
  std::error_code error;
  std::optional<std::filesystem::file_time_type> newest;
  for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator(folder, error)) {
    const std::filesystem::file_time_type time = entry.last_write_time(error);
    if (!error && (!newest || time > *newest)) newest = time;
  }
  if (!newest) return std::nullopt;
  const auto age =
      std::chrono::duration_cast<std::chrono::nanoseconds>(std::filesystem::file_time_type::clock::now() - *newest);
  return std::max<std::int64_t>(age.count(), 0);  // the clock may have been set back since
}

std::string live_statistics_text(const LiveStatistics& statistics) {
  std::string text = statistics.input.connectors.empty() ? std::string() : sources_table(statistics.input);
  for (const auto& connector : statistics.input.connectors) text += lags_text(connector);
  text += splits_table(statistics.input) + order_counts_text(statistics);
  if (!statistics.sinks.empty()) text += (text.empty() ? "" : "\n") + sinks_table(statistics.sinks);
  std::vector<std::string> rest;
  if (!statistics.input.connectors.empty()) {
    rest.push_back(fmt::format("{} messages consumed, {} buffered", grouped(messages(statistics.input)),
                               report::bytes_text(statistics.input.waiting_bytes)));
  }
  if (statistics.journal) {
    const journal::Journal::Statistics& journal = *statistics.journal;
    rest.push_back(fmt::format("journal: {}, {} syncs", report::bytes_text(journal.bytes), grouped(journal.syncs)));
    if (journal.syncs > 0) {
      rest.back() += fmt::format(" (mean {}, max {})",
                                 human_duration(seconds(journal.all_syncs_ns) / static_cast<double>(journal.syncs)),
                                 human_duration(seconds(journal.longest_sync_ns)));
    }
  }
  if (statistics.checkpoint_age) rest.push_back(fmt::format("newest checkpoint {:.0f} s old", seconds(*statistics.checkpoint_age)));
  if (!rest.empty()) text += fmt::format("{}  {}\n", text.empty() ? "" : "\n", fmt::join(rest, " · "));
  return text;
}

std::string live_statistics_json(const LiveStatistics& statistics) {
  std::string out =
      fmt::format(R"({{"messages": {}, "waiting_bytes": {}, "behind_seconds": {:.3f})", messages(statistics.input),
                  statistics.input.waiting_bytes, seconds(statistics.input.behind_ns));
  if (statistics.journal) {
    const journal::Journal::Statistics& journal = *statistics.journal;
    out += fmt::format(R"(, "journal_bytes": {}, "syncs": {}, "sync_seconds": {:.6f}, "longest_sync_seconds": {:.6f})",
                       journal.bytes, journal.syncs, seconds(journal.all_syncs_ns), seconds(journal.longest_sync_ns));
  }
  if (statistics.checkpoint_age)
    out += fmt::format(R"(, "checkpoint_age_seconds": {:.3f})", seconds(*statistics.checkpoint_age));
  JsonList sources;
  for (const auto& connector : statistics.input.connectors)
    sources.add(live_source_json(connector, statistics.quality));
  out += fmt::format(R"(, "sources": {}, "sinks": [)", sources.text());
  std::string_view separator;
  for (const live::SinkStatistics& sink : statistics.sinks) {
    out += fmt::format(R"({}{{"connector": )", std::exchange(separator, ", "));
    data::append_json_text(out, sink.connector);
    out += fmt::format(R"(, "state": "{}", "rows_sent": {}, "rows_waiting": {}, "rows_refused": {}, "retries": {}}})",
                       sink.waits_ns > 0 ? "waiting" : "open", sink.sent, sink.waiting, sink.refused, sink.retries);
  }
  return out + "]}";
}

}  // namespace varpulis::app
