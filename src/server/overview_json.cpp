#include "server/overview_json.h"

#include <algorithm>
#include <map>

#include "live/source_report.h"

namespace varpulis::server {
namespace {

/// Stream and time of an alert `{"stream": S, "timestamp": T, ...` or a result `{"event_type": S, "timestamp": T, ...`, as they are written. Quotes within
/// texts are escaped, so that none can look like the name of a member.
std::string_view origin_of(std::string_view line) {
  static constexpr std::string_view time = R"(, "timestamp": ")";
  const std::size_t begin = line.find(": "), at = line.find(time);
  if (begin == std::string_view::npos || at == std::string_view::npos) return {};
  return line.substr(begin, line.find('"', at + time.size()) - begin);
}

/// The fields of a result, as they are written.
std::string_view fields_of(std::string_view result) {
  static constexpr std::string_view name = R"(, "data": )";
  const std::size_t at = result.find(name);
  if (at == std::string_view::npos) return {};
  return result.substr(at + name.size(), result.rfind('}') - at - name.size());
}

std::string latest_first(const std::deque<std::string>& lines, const Shown& shown) {
  JsonList list;
  std::size_t count = 0, bytes = 0;
  for (auto line = lines.rbegin(); line != lines.rend() && count < shown.lines_max; ++line, ++count) {
    bytes += line->size();
    if (bytes > shown.bytes_max) break;
    list.add_json(*line);
  }
  return list.text();
}

}  // namespace

std::string date_text(std::int64_t date) { return format_time(EventTime{date - date % ns_per_ms}); }

JsonObject& add_cause(JsonObject& to, const hosting::Cause& cause, std::string_view message_name) {
  if (cause.empty()) return to;
  if (!message_name.empty()) to.set(message_name, cause.message);
  JsonObject coded = JsonObject().set("code", cause.code.name());
  if (!cause.worker.empty()) coded.set("worker_id", cause.worker);
  if (!cause.connector.empty()) coded.set("connector", cause.connector);
  if (cause.limit_bytes > 0) coded.set("limit_bytes", cause.limit_bytes);
  return to.set("cause", coded);
}

JsonObject json_of(const Sums& sums) {
  return JsonObject()
      .set("events", sums.events)
      .set("results", sums.results)
      .set("open_matches", sums.open_matches)
      .set("waiting_events", sums.waiting_events)
      .set("waiting_rows", sums.waiting_rows)
      .set("refused_rows", sums.refused_rows)
      .set("bad_records", sums.bad_records)
      .set("dead_letters", sums.dead_letters);
}

void add_time(JsonObject& to, const TimeReached& time) {
  if (time.furthest) to.set("event_time", format_time(*time.furthest));
  if (!time.held) return;
  JsonObject held;
  held.set("stream", time.held->stream).set("by", time.held->by);
  if (time.held->time) held.set("time", format_time(*time.held->time));
  to.set("held_back", held);
}

std::string results_json(const std::deque<std::string>& results, const Shown& shown) { return latest_first(results, shown); }

std::string alerts_json(const std::deque<std::string>& alerts, const std::deque<std::string>& results, const Shown& shown) {
  struct Candidates {
    std::size_t alerts = 0, results = 0;
    std::string_view fields;
  };
  std::map<std::string_view, Candidates> by_origin;
  for (const std::string& alert : alerts) ++by_origin[origin_of(alert)].alerts;
  for (const std::string& result : results) {
    const auto found = by_origin.find(origin_of(result));
    if (found == by_origin.end()) continue;
    ++found->second.results;
    found->second.fields = fields_of(result);
  }
  std::deque<std::string> told = alerts;
  for (std::size_t i = 0; i < alerts.size(); ++i) {
    const Candidates& of = by_origin[origin_of(alerts[i])];
    if (of.alerts == 1 && of.results == 1 && !of.fields.empty()) told[i].replace(told[i].rfind('}'), 1, fmt::format(", \"fields\": {}}}", of.fields));
  }
  return latest_first(told, shown);
}

JsonList sources_json(const hosting::Numbers& numbers) {
  JsonList list;
  for (const auto& source : numbers.input.connectors) {
    JsonObject text;
    text.set("connector", source.name).set("state", !source.is_connected ? "open" : *source.is_connected ? "connected" : "waiting");
    if (source.is_connected) text.set("since", date_text(source.since));
    text.set("messages", source.messages).set("waiting", source.waiting);
    if (source.last_message > 0) text.set("last_message", date_text(source.last_message));
    live::add_order_members(text, source, numbers.quality);
    list.add(text);
  }
  return list;
}

JsonList sinks_json(const std::vector<live::SinkStatistics>& sinks) {
  JsonList list;
  for (const live::SinkStatistics& sink : sinks) {
    JsonObject text;
    text.set("connector", sink.connector).set("state", sink.waits_ns > 0 || sink.is_failing ? "waiting" : "open");
    if (!sink.state.empty()) text.set("trouble", sink.state);
    text.set("rows_sent", sink.sent).set("rows_waiting", sink.waiting).set("rows_refused", sink.refused).set("retries", sink.retries);
    text.set("oldest_row_age_ms", sink.oldest_row_ns / ns_per_ms);
    list.add(text);
  }
  return list;
}

}  // namespace varpulis::server
