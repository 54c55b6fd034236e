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
