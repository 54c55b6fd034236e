// Events for a group: its routes say which pipeline gets each.
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/result.h"
#include "data/epoch_builder.h"
#include "formats/json/json_writer.h"
#include "input/reader.h"
#include "server/awaited.h"
#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"
#include "server/event_json.h"
#include "server/output_events.h"

namespace varpulis::server {
namespace {

// Events as a file has them, `.evt` or JSON Lines, for the pipelines of a group.
struct TextEvents {
  struct Event {
    std::string type;
    std::string json;  // as in the body of a request
  };
  std::vector<Event> events;
  std::vector<std::string> errors;  // of the first records that are none
  std::uint64_t bad_records = 0;
  bool has_offsets = false;  // the times of some count from the date
};

constexpr std::int64_t offset_max = std::int64_t{365} * 24 * ns_per_hour;  // a later time is a date
constexpr std::size_t causes_told_max = 100;

struct TextFaults final : codec::BadRecords {
  explicit TextFaults(TextEvents& given) : into(given) {}
  void add(const codec::BadRecord& record) override {
    if (++into.bad_records <= causes_told_max)
      into.errors.push_back(fmt::format("line {}: {}", record.line, record.cause));
  }
  TextEvents& into;
};

/// Offsets (`BATCH 100`, `@1s`) count from `date`.
Result<TextEvents> events_in_text(std::string text, std::int64_t date) {
  TextEvents all;
  TextFaults faults(all);
  VARPULIS_TRY(
      const auto reader,
      codec::open_reader(
          {.path = "events_text", .text = std::move(text), .format = &codec::evt_format(), .bad_records = &faults}));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  const std::unique_ptr<codec::OutputWriter> writer = codec::make_nested_json_writer();
  std::vector<EventTime> times;
  for (bool goes_on = true; goes_on;) {
    VARPULIS_TRY(goes_on, reader->read(builder, 1));
    std::string line;
    for (const data::Rows& rows : builder.finish().types) {
      if (!rows.empty()) writer->write(rows, 0, rows.size(), line);
    }
    // Quotes within texts are escaped, so nothing before the fields can look like this.
    constexpr std::string_view name = R"(, "data": )";
    const std::size_t fields = line.find(name);
    if (fields == std::string::npos) continue;
    const Json head = json_in(line.substr(0, fields) + "}");
    times.push_back(parse_time(text_member(head, "timestamp")).value_or(EventTime{0}));
    all.events.push_back({.type = text_member(head, "event_type"),
                          .json = line.substr(fields + name.size(), line.rfind('}') - fields - name.size())});
  }
  const bool has_times = std::ranges::any_of(times, [](EventTime time) { return time.ns != 0; });
  for (std::size_t i = 0; i < times.size(); ++i) {
    TextEvents::Event& event = all.events[i];
    const bool is_offset = times[i].ns >= 0 && times[i].ns < offset_max;
    all.has_offsets = all.has_offsets || (has_times && is_offset);
    const EventTime time{is_offset ? date + times[i].ns : times[i].ns};
    const std::string timestamp = has_times ? fmt::format(R"(, "timestamp": "{}")", format_time(time)) : std::string();
    event.json = fmt::format(R"({{"event_type": {}{}, "fields": {}}})", json_text(event.type), timestamp, event.json);
  }
  return all;
}

/// Each pipeline remembers the key of the request for its own part of it.
void give_to(Services& services, const Call& call, const GroupLayout::Member& receiver, EventList& list,
             hosting::Worker::Done<hosting::Taken> done) {
  if (receiver.program.empty()) return done(Error(ErrorCode::unavailable, receiver.failure));
  const Result<live::RequestKeys> keys = keys_of(call, list);
  if (!keys) return done(keys.error());
  services.gateway.take(receiver.program, list.events, *keys, std::move(done), nullptr);
}

std::string outputs_json(std::string_view results) {
  std::string text;
  append_output_events(text, results);
  return text;
}

std::string not_delivered(const std::string& name, const Error& cause) {
  return fmt::format("pipeline {} did not accept the input: {}", name, cause.message());
}

}  // namespace

void inject_event(Services& services, const CallPtr& call, const GroupPtr& group) {
  const GroupLayout layout = GroupLayout::stored(group->layout);
  const GroupLayout::Member& receiver = layout.receiver_of(text_member(json_in(call->body), "event_type"));
  Result<EventList> list = event_of_body(call->body);
  if (!list) return call->refuse(list.error());
  const std::optional<std::string> headers = services.quotas.take(*call, 1);
  if (!headers) return;
  give_to(services, *call, receiver, *list,
          [&services, call, name = receiver.name, id = receiver.program, headers](const Result<hosting::Taken>& taken) {
            if (!taken) return call->refuse(502, "routing_failed", not_delivered(name, taken.error()));
            if (taken->is_conflict)
              return call->refuse(422, "idempotency_conflict",
                                  "this Idempotency-Key was already used for a different request. Hint: use a unique "
                                  "key for each distinct request");
            if (taken->bad_records > 0)
              return call->refuse(400, "invalid_request",
                                  fmt::format("pipeline {} cannot parse the event. Hint: `varpulis dlq list --program "
                                              "{}` shows the cause; correct the event and send it again",
                                              name, id));
            JsonObject text;
            text.set("routed_to", name).set("worker_id", member_state(services, id).machine);
            text.set("worker_response",
                     JsonObject().set("accepted", true).set_json("output_events", outputs_json(taken->results)));
            call->answer(200, text.text(), *headers);
          });
}

void inject_events(Services& services, const CallPtr& call, const GroupPtr& group) {
  const std::int64_t begun = services.clock.now();
  Result<TextEvents> all = events_in_text(text_member(json_in(call->body), "events_text"), services.clock.date());
  if (!all) return call->refuse(all.error());
  if (all->has_offsets && !call->idempotency_key.empty())
    return call->refuse(400, "invalid_request",
                        "events with relative time offsets cannot use an Idempotency-Key, because a retry would change "
                        "their timestamps. Hint: "
                        "use absolute timestamps, or omit the header");
  const std::optional<std::string> headers = services.quotas.take(*call, all->events.size());
  if (!headers) return;
  const GroupLayout layout = GroupLayout::stored(group->layout);
  std::map<const GroupLayout::Member*, JsonList> parts;
  for (const TextEvents::Event& event : all->events) parts[&layout.receiver_of(event.type)].add_json(event.json);
  std::string results;
  std::uint64_t sent = 0;
  for (const auto& part : parts) {
    std::string body = JsonObject().set("events", part.second).text();
    Result<EventList> list = events_of_body(body);
    const auto taken = list ? awaited<Result<hosting::Taken>>(
                                  [&](const auto& done) { give_to(services, *call, *part.first, *list, done); })
                            : list.error();
    if (!taken || taken->is_conflict) {
      all->errors.push_back(not_delivered(
          part.first->name,
          taken ? Error(ErrorCode::already_exists,
                        "this Idempotency-Key was already used for a different request. Hint: use a unique key for "
                        "each distinct request")
                : taken.error()));
      continue;
    }
    all->errors.insert(all->errors.end(), list->errors.begin(), list->errors.end());
    sent += list->events.size() - taken->bad_records;
    results += taken->results;
  }
  JsonObject text;
  text.set("events_sent", sent)
      .set("events_failed", all->events.size() - sent + all->bad_records)
      .set_json("output_events", outputs_json(results));
  text.set("errors", JsonList::of(all->errors)).set("processing_time_us", (services.clock.now() - begun) / 1000);
  call->answer(200, text.text(), *headers);
}

}  // namespace varpulis::server
