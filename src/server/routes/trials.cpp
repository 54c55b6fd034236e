// `/api/v1/trials`, `/plan` and `/lsp`: what a tenant asks about a program that is not deployed.
#include "server/trials.h"
#include "base/base64.h"
#include "base/hinted_message.h"

#include "server/body.h"
#include "server/editors.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

/// Empty: the server keeps none.
std::string folder_of_caller(const Services& services, const Call& call) {
  return services.state.empty() ? std::string() : services.backup_parts.files.files_of(call.caller.tenant);
}

/// The process gets the body as it came, behind what only the server may say, and writes the whole answer.
void ask_for_tenant(Services& services, const CallPtr& call, JsonObject head) {
  std::string request = head.set("files", folder_of_caller(services, *call)).text() + "\n";
  request += std::exchange(call->body, {});
  ask_trial(services, call, tenancy::family_of(call->caller.tenant), std::move(request),
            [call](const Body& verdict, std::string_view answer) {
              if (const Result<std::string> error = verdict.text("error"))
                return call->refuse(Error(ErrorCode::invalid_argument, *error));
              if (const Result<std::string> mistakes = verdict.text("mistakes"))
                return refuse_mistakes(*call, {.message = *mistakes, .diagnostics = verdict.json("diagnostics")});
              call->answer(200, std::string(answer));
            });
}

std::string sandbox_failure_text(const Error& error) {
  const std::string_view advice = error.code() == ErrorCode::limit_exceeded
                                      ? "emit fewer or smaller results"
                                      : "the usual cause is the memory limit of 1 GB; use fewer events";
  return with_default_hint("the sandbox could not finish the program: " + error.message(),
                           fmt::format("{}, or run the program locally with `varpulis simulate`", advice));
}

}  // namespace

void ask_trial(Services& services, const CallPtr& call, std::string_view owner, std::string request,
               std::function<void(const Body& head, std::string_view rest)> done) {
  const auto answered = [call, done = std::move(done)](const Result<std::string>& answer) {
    if (!answer && answer.error().code() == ErrorCode::cancelled) {
      return call->refuse(408, "timeout",
                          fmt::format("the program exceeded the sandbox timeout of {} s. Hint: use fewer events, or "
                                      "run it locally with `varpulis simulate`",
                                      Trials::time_max / ns_per_s));
    }
    if (!answer) { return call->refuse(400, "too_much", sandbox_failure_text(answer.error())); }
    const std::string_view all = *answer;
    const Result<Body> head = Body::parse(all.substr(0, all.find('\n')));
    if (!head) return call->refuse(head.error());
    done(*head, all.substr(std::min(all.size(), all.find('\n') + 1)));
  };
  if (!services.trials->ask(std::string(owner), std::move(request), answered))
    call->refuse(429, "rate_limited", "too many sandbox runs are queued. Hint: retry in a few seconds",
                 "Retry-After: 5\r\n");
}

/// The last part of the path is the kind of trial.
void run_tenant_trial(Services& services, const CallPtr& call) {
  const std::string_view path = call->route->path;
  JsonObject head;
  head.set("kind", path.substr(path.rfind('/') + 1));
  const Result<std::size_t> number = call->query_number("version", 0);
  if (!number) return call->refuse(number.error());
  const std::string id = call->query_value("pipeline");
  if (id.empty() && *number != 0)
    return call->refuse(
        Error(ErrorCode::invalid_argument,
              fmt::format("version {} is given without a pipeline. Hint: add `pipeline`, or omit `version`", *number)));
  if (!id.empty()) {  // the program reads its uploaded files
    const ProgramPtr program = services.directory.program(id);
    if (!program || program->tenant != call->caller.tenant)
      return call->refuse(404, "pipeline_not_found",
                          fmt::format("pipeline `{}` does not exist. Hint: specify the pipeline by its id", id));
    const std::vector<tenancy::Version> versions = services.directory.versions(program->id);
    const auto version = std::ranges::find(versions, *number, &tenancy::Version::number);
    if (*number != 0 && version == versions.end())
      return call->refuse(
          Error(ErrorCode::invalid_argument,
                fmt::format("{} has no version {}. Hint: omit `version` to use the files of the current one",
                            program->name, *number)));
    head.set("running", version == versions.end() ? program->source : version->source);
  }
  ask_for_tenant(services, call, std::move(head));
}

void plan_version(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const std::vector<tenancy::Version> versions = services.directory.versions(program->id);
  JsonObject head;
  head.set("kind", "plan").set("running", versions.empty() ? program->source : versions.back().source);
  head.set("version", versions.empty() ? 1 : versions.back().number);
  services.programs.inspect_state(program->id, [&services, call, head](const HeldState& held) mutable {
    held.add_to(head);
    ask_for_tenant(services, call, std::move(head));
  });
}

void verify_pipeline(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const std::vector<tenancy::Version> versions = services.directory.versions(program->id);
  const std::string source = versions.empty() ? program->source : versions.back().source;
  const auto verify = [&services, call, source](const Result<live::RecordedInput>& input) {
    if (!input && input.error().code() == ErrorCode::unsupported)
      return call->refuse(409, "not_recorded", input.error().message());
    if (!input) return call->refuse(input.error());
    std::string entries;
    append_base64(entries, input->entries);
    JsonObject head;
    head.set("kind", "verify").set("running", source).set("entries", entries).set("complete", input->is_complete);
    head.set("idle_timeout", input->idle_timeout).set("max_delay", input->max_delay);
    std::string connectors;
    for (const std::string& each : input->protected_inputs) connectors += each + '\n';
    if (call->body.empty()) call->body = "{}";
    ask_for_tenant(services, call, head.set("protected", connectors));
  };
  services.worker.call(hosting::RecordedInputCall{program->id}, verify);
}

void open_editor(Services& services, const CallPtr& call) {
  if (!call->is_upgrade)
    return call->refuse(426, "upgrade_required",
                        "this route requires a WebSocket upgrade. Hint: connect with a WebSocket client",
                        "Upgrade: websocket\r\n");
  services.editors->open(call, folder_of_caller(services, *call));
}

}  // namespace varpulis::server
