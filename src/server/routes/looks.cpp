// A look into a pipeline: its last events, what flows through it, and its checkpoints.
#include "base/json_writer.h"
#include "server/overview_json.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

Result<live::Stretch> stretch_of(const Call& call) {
  constexpr std::size_t events_default = 10'000, events_max = 100'000, bytes_max = std::size_t{8} << 20U;
  live::Stretch stretch{.bytes_max = bytes_max};
  VARPULIS_TRY(stretch.from, call.query_time("from", stretch.from));
  VARPULIS_TRY(stretch.until, call.query_time("until", stretch.until));
  VARPULIS_TRY(stretch.events_max, call.query_number("limit", events_default));
  if (stretch.events_max > events_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`limit` must not exceed {}, got {}", events_max, stretch.events_max));
  return stretch;
}

Result<engine::StateQuery> state_query_of(const Call& call) {
  constexpr std::size_t entries_max = 100'000;
  engine::StateQuery query{.stream = call.query_value("stream"), .after = call.query_value("after")};
  if (call.query.contains("key")) query.key = call.query_value("key");
  VARPULIS_TRY(query.limit, call.query_number("limit", query.limit));
  if (query.limit > entries_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`limit` must not exceed {}, got {}. Hint: request the rest with `after`", entries_max,
                             query.limit));
  if (query.after.find_first_not_of("0123456789abcdef-") != std::string::npos)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid cursor `{}`. Hint: set `after` to the `next` of the previous page", query.after));
  return query;
}

}  // namespace

void show_recording(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const Result<live::Stretch> stretch = stretch_of(*call);
  if (!stretch) return call->refuse(stretch.error());
  const hosting::RecentEventsCall request{program->id, *stretch};
  services.worker.call(request, [call](const Result<live::RecentEvents>& events) {
    if (!events && events.error().code() == ErrorCode::unsupported)
      return call->refuse(409, "not_recorded", events.error().message());
    if (!events) return call->refuse(events.error());
    JsonObject text;
    text.set("count", events->count).set("truncated", events->is_cut);
    if (events->count > 0)
      text.set("first", format_time(EventTime{events->first})).set("last", format_time(EventTime{events->last}));
    call->answer(200, text.set("events", events->lines));
  });
}

void show_rates(Services& services, const CallPtr& call, const ProgramPtr& program) {
  JsonList points;
  for (const RateHistory::Point& each : services.numbers.rates(program->id)) {
    JsonObject point;
    point.set("from", date_text(each.from)).set("until", date_text(each.until));
    point.set("events", each.events).set("results", each.results);
    points.add(point.set("lag_ms", each.lag.input / ns_per_ms).set("sink_lag_ms", each.lag.sinks / ns_per_ms));
  }
  call->answer(200, JsonObject().set("time", date_text(services.clock.date())).set("points", points));
}

void show_sample(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const auto name = call->query.find("stream");
  if (name == call->query.end())
    return call->refuse(
        Error(ErrorCode::invalid_argument,
              "missing query parameter `stream`. Hint: specify a stream or event type with ?stream=NAME"));
  const hosting::SampleCall request{program->id, name->second};
  services.worker.call(request, [call, stream = name->second](const Result<hosting::Sample>& sample) {
    if (!sample) return call->refuse(sample.error());
    JsonList rows;
    for (const std::string& row : sample->rows) rows.add_json(row);
    call->answer(200, JsonObject().set("stream", stream).set("rows", rows).set("seen", sample->seen));
  });
}

void inspect_program(Services& services, const CallPtr& call, const ProgramPtr& running) {
  const Result<engine::StateQuery> query = state_query_of(*call);
  if (!query) return call->refuse(query.error());
  const hosting::InspectCall request{running->id, *query};
  services.worker.call(request, [call, running](const Result<engine::StatePage>& page) {
    if (!page && page.error().code() == ErrorCode::cancelled) return refuse_paused(*call, *running);
    if (!page) return call->refuse(page.error());
    JsonList totals, entries;
    for (const engine::StatePage::Total& each : page->totals)
      totals.add(JsonObject().set("stream", each.stream).set("kind", each.kind).set("count", each.entries));
    for (const engine::StatePage::Entry& each : page->entries) entries.add_json(each.json);
    JsonObject text;
    text.set("totals", totals).set("entries", entries);
    if (page->has_more && !page->entries.empty()) text.set("next", page->entries.back().cursor);
    call->answer(200, text);
  });
}

void list_checkpoints(Services& services, const CallPtr& call, const ProgramPtr& program) {
  JsonObject text;
  text.set("kept", services.worker.keeps_state());
  if (const auto numbers = services.numbers.ask(std::span(&program, 1)).front().numbers;
      numbers && numbers->checkpoint_age)
    text.set("unsaved_ms", *numbers->checkpoint_age / ns_per_ms);
  const hosting::ListCheckpointsCall request{program->id};
  services.worker.call(request, [call, text](const Result<std::vector<hosting::CheckpointFile>>& files) {
    if (!files) return call->refuse(files.error());
    JsonList list;
    for (const hosting::CheckpointFile& file : *files)
      list.add(JsonObject().set("name", file.name).set("bytes", file.bytes).set("saved_at", date_text(file.saved_at)));
    call->answer(200, JsonObject(text).set("checkpoints", list));
  });
}

}  // namespace varpulis::server
