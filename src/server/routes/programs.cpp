// `/api/v1/pipelines`: programs of a tenant.
#include "net/credentials.h"
#include "server/body.h"
#include "server/cluster/cluster.h"
#include "server/cluster/condition.h"
#include "server/list_answer.h"
#include "server/overview_json.h"
#include "server/partitions/partition_request.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "server/shown_source.h"
#include "server/uploaded_files.h"

namespace varpulis::server {
namespace {

JsonObject description(const Services& services, const Call& call, const tenancy::Program& program, bool is_listed) {
  JsonObject text;
  text.set("id", program.id).set("name", program.name).set("status", program_status(services, program));
  if (is_listed) add_listed_source(text, services, program, sees_secrets(call, program.id));
  else text.set("source", shown_source(services, program.source, sees_secrets(call, program.id)));
  text.set("uptime_secs", (services.clock.date() - program.created_at) / ns_per_s);
  const tenancy::Partitioning& partitioning = program.partitioning;
  if (partitioning.count > 1 || partitioning.is_independent) text.set("partitions", partitioning.count);
  if (partitioning.is_independent) text.set("partition_mode", "independent");
  const bool is_copy = tenancy::is_copy(program.id);
  text.set("scope_level", is_copy ? "global" : "own").set("read_only", is_copy);
  if (is_copy) text.set("global_template_id", GlobalPrograms::original_of(program.id));
  const std::optional<hosting::Status> status = services.worker.status(program.id);
  if (status && !status->stall.empty()) text.set("stalled", status->stall.message);
  if (status && !status->degradation.empty()) text.set("degraded", status->degradation.message);
  if (!Programs::is_paused(program, status))
    add_cause(text, status && status->is_active() ? status->cause() : Programs::failure_of(program, status));
  if (services.cluster != nullptr) {
    add_placement(*services.cluster, program.id, text);
    if (!partitioning.is_independent || partitioning.is_hashed) add_ingest_url(*services.cluster, program.id, text);
    if (partitioning.is_hashed) text.set("ingest_urls", ingest_urls(*services.cluster, program.id));
  }
  return text;
}

Result<std::string> requested_source(const Body& body) {
  VARPULIS_TRY(std::string source, body.text("source"));
  return with_requested_files(std::move(source), body);
}

/// As program_of().
std::shared_ptr<const tenancy::Program> program_in(Services& services, const Call& call, const std::string& tenant) {
  std::shared_ptr<const tenancy::Program> program = services.directory.program(call.parameters.front());
  if (program && program->tenant == tenant && !tenancy::is_task(program->id)) return program;
  // People know their programs by name.
  const std::string name = net::without_escapes(call.parameters.front());
  const auto named = services.directory.programs_named(tenant, name);
  if (named.size() == 1) return named.front();
  if (named.size() > 1) {
    call.refuse(409, "ambiguous",
                fmt::format("{} pipelines are named {}. Hint: specify the pipeline by id", named.size(), name));
  } else if (const auto move = services.directory.departure(tenant, name)) {
    call.refuse(
        404, "pipeline_moved",
        fmt::format("{} has moved to {}. Hint: send the request to that server", move->program.name, move->target));
  } else {
    call.refuse(404, "pipeline_not_found",
                fmt::format("pipeline not found: {}. Hint: `varpulis pipelines` or GET /api/v1/pipelines lists the ids",
                            call.parameters.front()));
  }
  return nullptr;
}

}  // namespace

std::string program_status(const Services& services, const tenancy::Program& program) {
  const std::optional<hosting::Status> status = services.worker.status(program.id);
  if (Programs::is_paused(program, status)) return "paused";
  if (status && status->is_active()) return "running";
  const std::string why = Programs::failure_of(program, status).message;
  return why.empty() ? "stopped" : fmt::format("error: {}", why);
}

void answer_deployed(const CallPtr& call, const Programs::Deployed& deployed, int status, std::string text) {
  if (deployed.program) return call->answer(status, std::move(text));
  if (deployed.changes) {
    JsonObject refusal;
    refusal.set("error", deployed.error->message()).set("code", "state_reset_refused");
    if (!call->request_id.empty()) refusal.set("request_id", call->request_id);
    return call->answer(409, deployed.changes->add_to(refusal).text());
  }
  if (deployed.error) return call->refuse(*deployed.error);
  refuse_mistakes(*call, *deployed.mistakes);
}

Programs::Answer answer_with_changes(const CallPtr& call, JsonObject response) {
  return [call, response = std::move(response)](const Programs::Deployed& deployed) {
    JsonObject text = response;
    if (deployed.program) deployed.changes->add_to(text);
    if (!deployed.warnings.empty()) text.set("warnings", JsonList::of(deployed.warnings));
    answer_deployed(call, deployed, 200, text.text());
  };
}

Result<Programs::Resets> requested_resets(const Body& body) {
  VARPULIS_TRY(const std::optional<bool> is_refused, body.truth_if_given("refuse_reset"));
  return is_refused.value_or(false) ? Programs::Resets::refused : Programs::Resets::allowed;
}

void refuse_mistakes(const Call& call, const Mistakes& mistakes) {
  JsonObject refusal;
  refusal.set("error", fmt::format("parse error: {}", mistakes.message)).set("code", "parse_error").set_json("diagnostics", mistakes.diagnostics);
  call.answer(400, refusal.text());
}

std::shared_ptr<const tenancy::Program> own_program_of(Services& services, const Call& call) {
  return own_program_in(services, call, call.caller.tenant);
}

std::shared_ptr<const tenancy::Program> own_program_in(Services& services, const Call& call,
                                                       const std::string& tenant) {
  std::shared_ptr<const tenancy::Program> program = program_in(services, call, tenant);
  if (!program || !tenancy::is_copy(program->id)) return program;
  call.refuse(403, "global_pipeline_protected",
              fmt::format("{} is a global pipeline, which tenants cannot modify. Hint: ask a server administrator",
                          program->name));
  return nullptr;
}

std::shared_ptr<const tenancy::Program> program_of(Services& services, const Call& call) {
  return program_in(services, call, call.caller.tenant);
}

void deploy_program(Services& services, const CallPtr& call) {
  const Result<Body> body = Body::parse(call->body);
  if (!body) return call->refuse(body.error());
  const Result<std::string> name = body->text("name"), source = requested_source(*body);
  if (!name) return call->refuse(name.error());
  if (!source) return call->refuse(source.error());
  if (const Result<void> fits = check_upgraded_for_source(services.cluster, *source); !fits)
    return call->refuse(fits.error());
  const Result<tenancy::Partitioning> partitioning = requested_partitioning(*body, services.cluster != nullptr);
  if (!partitioning) return call->refuse(partitioning.error());
  const Result<std::optional<bool>> backfill = body->truth_if_given("backfill");
  if (!backfill) return call->refuse(backfill.error());
  const Result<void> upgraded = backfill->value_or(false) ? check_upgraded(services.cluster, "backfill")
                                                          : check_upgraded_for(services.cluster, *partitioning);
  if (!upgraded) return call->refuse(upgraded.error());
  const auto answer = [call](const Programs::Deployed& deployed) {
    JsonObject text;
    if (deployed.program)
      text.set("id", deployed.program->id).set("name", deployed.program->name).set("status", "running");
    if (!deployed.warnings.empty()) text.set("warnings", JsonList::of(deployed.warnings));
    answer_deployed(call, deployed, 201, text.text());
  };
  services.programs.deploy(call->caller.tenant, *name, *source, answer, {}, *partitioning, backfill->value_or(false));
}

void list_programs_of(const Services& services, const Call& call, const std::string& tenant) {
  answer_list(call, "pipelines", services.directory.programs(tenant),
              [&](const tenancy::Program& program) { return description(services, call, program, true); });
}

void list_programs(Services& services, const CallPtr& call) { list_programs_of(services, *call, call->caller.tenant); }

void show_program(Services& services, const CallPtr& call, const ProgramPtr& program) {
  call->answer(200, description(services, *call, *program, false).text());
}

void remove_program(Services& services, const CallPtr& call, const ProgramPtr& program) {
  services.programs.remove(program, [call](const Result<void>& removed) {
    if (removed) call->answer(200, R"({"deleted": true})");
    else call->refuse(removed.error());
  });
}

void reload_program(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> source = body ? requested_source(*body) : Result<std::string>(body.error());
  if (!source) return call->refuse(source.error());
  if (const Result<void> fits = check_upgraded_for_source(services.cluster, *source); !fits)
    return call->refuse(fits.error());
  const Result<Programs::Resets> resets = requested_resets(*body);
  if (!resets) return call->refuse(resets.error());
  services.programs.reload(*program, *source, *resets, answer_with_changes(call, JsonObject().set("reloaded", true)));
}

}  // namespace varpulis::server
