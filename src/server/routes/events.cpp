// Events that clients send, and what comes of them.
#include "base/hinted_message.h"
#include "base/json_writer.h"
#include "net/credentials.h"
#include "server/event_json.h"
#include "server/output_events.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

void refuse_absent(const Call& call, const tenancy::Program& program) {
  call.refuse(503, "unavailable",
              with_default_hint(fmt::format("pipeline {} is not running{}{}", program.name,
                                            program.reason.empty() ? "" : ": ", program.reason),
                                "check `varpulis status` and the server log, and retry when the pipeline is running"),
              "Retry-After: 1\r\n");
}

/// The answer with the member `output_events` behind those of `before`, and open for more. Results are written into it
/// once, however many they are.
std::string open_answer(std::string_view before, std::string_view results) {
  constexpr std::size_t other_bytes_max = 128;
  std::string text;
  text.reserve(before.size() + 2 * results.size() + other_bytes_max);
  text.append(before).append(R"(, "output_events": )");
  append_output_events(text, results);
  return text;
}

/// As running_program(), and also one that moves or has moved: its events take a detour.
std::shared_ptr<const tenancy::Program> program_for_events(Services& services, const Call& call) {
  if (services.detours.is_empty()) return running_program(services, call);
  const std::string& tenant = call.caller.tenant;
  const std::string name = net::without_escapes(call.parameters.front());
  std::shared_ptr<const tenancy::Program> program = services.directory.program(name);
  if (!program || program->tenant != tenant || tenancy::is_task(name)) {
    const auto named = services.directory.programs_named(tenant, name);
    const auto move = named.empty() ? services.directory.departure(tenant, name) : nullptr;
    if (move) return {move, &move->program};
    program = named.size() == 1 ? named.front() : nullptr;
  }
  return program && services.detours.has(program->id) ? program : running_program(services, call);
}

/// False: the call was refused.
bool check_taken(const Call& call, const tenancy::Program& program, const Result<hosting::Taken>& answer) {
  if (!answer) refuse_for(call, program, answer.error());
  else if (answer->is_conflict)
    call.refuse(422, "idempotency_conflict",
                fmt::format("this Idempotency-Key was already used for a different request{}. Hint: use a unique key "
                            "for each distinct request",
                            program.partitioning.is_hashed
                                ? "; only tasks that had no part in that request have processed their events"
                                : ""));
  return answer && !answer->is_conflict;
}

}  // namespace

Result<live::RequestKeys> keys_of(const Call& call, EventList& list) {
  constexpr std::size_t key_bytes_max = 255;
  std::string_view key = call.idempotency_key;
  if (key.size() >= 2 && key.starts_with('"') && key.ends_with('"')) key = key.substr(1, key.size() - 2);
  if (key.size() > key_bytes_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the Idempotency-Key must be at most {} bytes, got {}", key_bytes_max, key.size()));
  if (list.ids.size() > live::RequestKeys::remembered) {
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("a pipeline deduplicates at most {} event ids, but this request has {}. Hint: send smaller batches",
                    live::RequestKeys::remembered, list.ids.size()));
  }
  return live::RequestKeys{.request = key, .events = std::move(list.ids)};
}

std::shared_ptr<const tenancy::Program> running_program(Services& services, const Call& call) {
  std::shared_ptr<const tenancy::Program> program = program_of(services, call);
  if (!program) return nullptr;
  const std::optional<hosting::Status> status = services.gateway.status(program->id);
  if (Programs::is_paused(*program, status)) return refuse_paused(call, *program), nullptr;
  if (status) return program;
  refuse_absent(call, *program);
  return nullptr;
}

void take_event(Services& services, const CallPtr& call) {
  const auto running = program_for_events(services, *call);
  if (!running) return;
  std::string body = std::move(call->body);
  Result<EventList> list = event_of_body(body);
  if (!list) return call->refuse(list.error());
  const Result<live::RequestKeys> keys = keys_of(*call, *list);
  if (!keys) return call->refuse(keys.error());
  std::optional<std::string> headers = services.quotas.take(*call, 1);
  if (!headers) return;
  auto finish = [call, running, headers = std::move(*headers)](const Result<hosting::Taken>& answer) {
    if (!check_taken(*call, *running, answer)) return;
    if (answer->bad_records > 0)
      return call->refuse(400, "invalid_request",
                          "cannot parse the event. Hint: `varpulis dlq list --program PIPELINE` shows the cause; "
                          "correct the event and send it again");
    const std::string_view head =
        answer->repeated > 0 ? R"({"accepted": true, "repeated": true)" : R"({"accepted": true)";
    call->answer(200, open_answer(head, answer->results) + '}', headers);
  };
  services.detours.take(running->id, list->events, *keys, std::move(finish), call->client->lend());
}

void take_events(Services& services, const CallPtr& call) {
  const auto running = program_for_events(services, *call);
  if (!running) return;
  std::string body = std::move(call->body);
  const std::int64_t begun = services.clock.now();
  Result<EventList> list = events_of_body(body);
  if (!list) return call->refuse(list.error());
  Result<live::RequestKeys> keys = keys_of(*call, *list);
  if (!keys) return call->refuse(keys.error());
  keys->scanned = std::move(list->scanned);
  std::optional<std::string> headers = services.quotas.take(*call, list->events.size());
  if (!headers) return;
  auto finish = [call, running, &clock = services.clock, begun, taken = list->events.size(),
                 errors = std::move(list->errors),
                 headers = std::move(*headers)](const Result<hosting::Taken>& answer) {
    if (!check_taken(*call, *running, answer)) return;
    JsonList causes;
    for (const std::string& error : errors) causes.add(error);
    std::string text =
        open_answer(fmt::format(R"({{"accepted": {}, "rejected": {}, "errors": {})", taken - answer->bad_records,
                                errors.size() + answer->bad_records, causes.text()),
                    answer->results);
    if (answer->repeated > 0) text += fmt::format(R"(, "repeated": {})", answer->repeated);
    text += fmt::format(R"(, "processing_time_us": {}}})", (clock.now() - begun) / 1000);
    call->answer(200, std::move(text), headers);
  };
  if (list->events.empty()) return finish(hosting::Taken());
  services.detours.take(running->id, list->events, *keys, std::move(finish), call->client->lend());
}

/// Server-Sent Events: what the pipeline gives out from now on; a paused one once it is resumed.
void follow_results(Services& services, const CallPtr& call) {
  const auto program = program_of(services, *call);
  if (!program) return;
  if (!program->is_stopped && !services.gateway.status(program->id)) return refuse_absent(*call, *program);
  struct Follower {
    hosting::ResultFeed::Subscription subscription;
    std::atomic<std::uint64_t> skipped = 0;
  };
  const auto follower = std::make_shared<Follower>();
  const net::HttpAnswer head{.status = 200, .body = ": connected\n\n", .headers = call->headers + "Cache-Control: no-store\r\n", .content_type = "text/event-stream"};
  call->client->begin(*call, head, [follower] { follower->subscription = {}; });
  follower->subscription = services.gateway.follow(
      program->tenant, program->id, [call, weak = std::weak_ptr(follower)](const hosting::ResultsPtr& results) {
        const std::shared_ptr<Follower> own = weak.lock();
        if (!own || results->kind == hosting::Results::Kind::note) return;
        if (results->kind == hosting::Results::Kind::skipped) own->skipped += results->count;
        std::string text;
        if (const std::uint64_t skipped = own->skipped.exchange(0); skipped > 0)
          text = fmt::format("event: warning\ndata: {{\"warning\": \"skipped {} events\"}}\n\n", skipped);
        for (std::string_view rest = results->text; !rest.empty();) {
          const std::string_view line = rest.substr(0, rest.find('\n'));
          rest.remove_prefix(std::min(rest.size(), line.size() + 1));
          if (results->kind == hosting::Results::Kind::alert) text += "event: alert\n";
          text += fmt::format("data: {}\n\n", line);
        }
        if (!call->client->send(call->number, std::move(text))) own->skipped += results->count;
      });
}

}  // namespace varpulis::server
