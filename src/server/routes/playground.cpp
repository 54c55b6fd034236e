// `/api/v1/playground`: programs that any client may try.
#include <algorithm>

#include "server/body.h"
#include "server/output_events.h"
#include "server/playground.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

/// False: there is none, and the call was refused.
bool has_playground(const Services& services, const Call& call) {
  if (!services.has_playground)
    call.refuse(404, "playground_disabled", "the playground is disabled. Hint: start the server with --playground");
  return services.has_playground;
}

std::size_t lines_in(std::string_view text) { return static_cast<std::size_t>(std::ranges::count(text, '\n')) + (text.empty() || text.ends_with('\n') ? 0 : 1); }

/// The request for the process. Nothing: it is too large, and the call was refused.
std::optional<std::string> request_in(const Call& call, bool has_events) {
  const Result<Body> body = Body::parse(call.body);
  const Result<std::string> vpl = body ? body->text("vpl") : Result<std::string>(body.error());
  if (!vpl) return call.refuse(vpl.error()), std::nullopt;
  if (vpl->size() > playground_program_bytes_max)
    return call.refuse(400, "vpl_too_large",
                       fmt::format("a playground program must be at most {} bytes, got {}",
                                   playground_program_bytes_max, vpl->size())),
           std::nullopt;
  JsonObject request;
  request.set("source", *vpl);
  if (!has_events) return request.text();
  const Result<std::optional<std::string>> events = body->text_if_given("events");
  if (!events) return call.refuse(events.error()), std::nullopt;
  const std::string given = events->value_or("");
  if (lines_in(given) > playground_events_max)
    return call.refuse(400, "too_many_events",
                       fmt::format("the playground accepts at most {} lines of events, got {}. Hint: use fewer events, "
                                   "or run `varpulis simulate` "
                                   "locally",
                                   playground_events_max, lines_in(given))),
           std::nullopt;
  return request.set("events", given).text();
}

/// All clients of the playground together have the turns of one tenant.
void ask_for_visitor(Services& services, const CallPtr& call, const std::string& request,
                     std::function<void(const Body& head, std::string_view results)> done) {
  ask_trial(services, call, {}, JsonObject().set("kind", "playground").set("files", "").text() + "\n" + request,
            std::move(done));
}

JsonObject description(const PlaygroundExample& example) {
  JsonObject text;
  return text.set("id", example.id).set("name", example.name).set("description", example.description).set("category", example.category);
}

}  // namespace

void begin_playground(Services& services, const CallPtr& call) {
  if (!has_playground(services, *call)) return;
  // A name for the client's own use: nothing is kept between two runs.
  std::array<std::uint8_t, 16> bytes{};
  services.chance(bytes);
  std::string id;
  for (const std::uint8_t byte : bytes) id += fmt::format("{:02x}", byte);
  call->answer(201, JsonObject().set("session_id", id).text());
}

void run_playground(Services& services, const CallPtr& call) {
  if (!has_playground(services, *call)) return;
  const std::optional<std::string> request = request_in(*call, true);
  if (!request) return;
  const std::int64_t begun = services.clock.now();
  ask_for_visitor(
      services, call, *request, [call, begun, &clock = services.clock](const Body& head, std::string_view results) {
        const Result<std::optional<bool>> ok = head.truth_if_given("ok"), truncated = head.truth_if_given("truncated");
        const Result<std::optional<std::int64_t>> events = head.number_if_given("events_processed");
        const Result<std::optional<std::string>> error = head.text_if_given("error");
        std::string outputs;
        append_output_events(outputs, results);
        JsonObject text;
        text.set("ok", ok && ok->value_or(false))
            .set("events_processed", events ? events->value_or(0) : 0)
            .set_json("output_events", outputs);
        text.set("latency_ms", (clock.now() - begun) / ns_per_ms)
            .set_json("diagnostics", head.json("diagnostics").empty() ? "[]" : head.json("diagnostics"));
        if (truncated && truncated->value_or(false)) text.set("truncated", true);
        if (error && *error) text.set("error", **error);
        call->answer(200, text.text());
      });
}

void validate_in_playground(Services& services, const CallPtr& call) {
  if (!has_playground(services, *call)) return;
  const std::optional<std::string> request = request_in(*call, false);
  if (!request) return;
  ask_for_visitor(services, call, *request, [call](const Body& head, std::string_view /*results*/) {
    const Result<std::optional<bool>> ok = head.truth_if_given("ok");
    call->answer(200, JsonObject().set("ok", ok && ok->value_or(false)).set_json("diagnostics", head.json("diagnostics").empty() ? "[]" : head.json("diagnostics")).text());
  });
}

void list_examples(Services& services, const CallPtr& call) {
  if (!has_playground(services, *call)) return;
  JsonList list;
  for (const PlaygroundExample& example : playground_examples()) list.add(description(example));
  call->answer(200, list.text());
}

void show_example(Services& services, const CallPtr& call) {
  if (!has_playground(services, *call)) return;
  const auto examples = playground_examples();
  const auto found = std::ranges::find(examples, std::string_view(call->parameters.front()), &PlaygroundExample::id);
  if (found == examples.end())
    return call->refuse(404, "not_found",
                        fmt::format("example not found: {}. Hint: GET /api/v1/playground/examples "
                                    "lists the ids",
                                    call->parameters.front()));
  call->answer(200, description(*found).set("vpl", found->vpl).set("events", found->events).text());
}

}  // namespace varpulis::server
