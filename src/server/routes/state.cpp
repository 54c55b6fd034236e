// The state of a program as a document that clients keep, and give back here or elsewhere.
#include "base/base64.h"
#include "base/json_writer.h"
#include "server/body.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

constexpr std::int64_t snapshot_version = 1;

}  // namespace

void save_program(Services& services, const CallPtr& call, const ProgramPtr& running) {
  const hosting::SnapshotCall request{running->id};
  services.worker.call(request, [call, running](const Result<hosting::Snapshot>& snapshot) {
    if (!snapshot) return refuse_for(*call, *running, snapshot.error());
    const JsonObject checkpoint =
        JsonObject().set("version", snapshot_version).set("state", to_base64(snapshot->bytes));
    call->answer(200, JsonObject()
                          .set("pipeline_id", running->id)
                          .set("checkpoint", checkpoint)
                          .set("events_processed", snapshot->events)
                          .text());
  });
}

void restore_program(Services& services, const CallPtr& call, const ProgramPtr& running) {
  const Result<Body> body = Body::parse(call->body);
  const Result<Body> checkpoint = body ? Body::parse(body->json("checkpoint")) : body;
  if (!checkpoint) return call->refuse(checkpoint.error());
  const Result<std::optional<std::int64_t>> version = checkpoint->number_if_given("version");
  if (version && version->value_or(snapshot_version) > snapshot_version)
    return call->refuse(400, "invalid_request",
                        "the checkpoint was created by "
                        "a newer release. Hint: upgrade this server");
  const Result<std::string> text = checkpoint->text("state");
  if (!text) return call->refuse(text.error());
  const std::optional<std::string> snapshot = from_base64(*text, {.strictness = Base64Form::Strictness::whole_groups});
  if (!snapshot)
    return call->refuse(Error(ErrorCode::invalid_data,
                              "`checkpoint.state` is not valid base64. Hint: pass the exported checkpoint "
                              "unchanged"));
  hosting::RestoreCall request{running->id, *snapshot};
  services.worker.call(std::move(request), [call, running](const Result<std::uint64_t>& events) {
    if (!events && events.error().code() == ErrorCode::cancelled) return refuse_paused(*call, *running);
    if (!events) return call->refuse(400, "invalid_request", events.error().message());
    call->answer(
        200, JsonObject().set("pipeline_id", running->id).set("restored", true).set("events_restored", *events).text());
  });
}

}  // namespace varpulis::server
