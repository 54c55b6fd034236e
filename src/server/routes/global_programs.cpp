// `/api/v1/admin/global-pipelines`: programs that run for all tenants.
#include "base/time.h"
#include "server/body.h"
#include "server/global_programs.h"
#include "server/list_answer.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

JsonObject description(const Services& services, const tenancy::Program& program) {
  const std::string trouble = services.global_programs.trouble_of(program);
  JsonObject text;
  text.set("id", program.id).set("name", program.name).set("status", trouble.empty() ? "running" : "error: " + trouble).set("vpl_source", program.source);
  return text.set("created_at", format_time({program.created_at})).set("updated_at", format_time({program.changed_at}));
}

/// Null: there is none, and the call was refused.
std::shared_ptr<const tenancy::Program> global_program_of(const Services& services, const Call& call) {
  std::shared_ptr<const tenancy::Program> program = services.global_programs.find(call.parameters.front());
  if (!program)
    call.refuse(404, "pipeline_not_found",
                fmt::format("pipeline not found: {}. Hint: GET /api/v1/admin/global-pipelines lists the ids",
                            call.parameters.front()));
  return program;
}

}  // namespace

void list_global_programs(Services& services, const CallPtr& call) {
  answer_list(*call, "pipelines", services.global_programs.all(), [&](const tenancy::Program& program) { return description(services, program); });
}

void add_global_program(Services& services, const CallPtr& call) {
  const Result<Body> body = Body::parse(call->body);
  const Result<std::string> name = body ? body->text("name") : Result<std::string>(body.error());
  if (!name) return call->refuse(name.error());
  const Result<std::string> source = body->text("vpl_source");
  if (!source) return call->refuse(source.error());
  if (const std::optional<Mistakes> mistakes = services.programs.mistakes_in(std::string(tenancy::administration), *name, *source)) return refuse_mistakes(*call, *mistakes);
  const Result<std::shared_ptr<const tenancy::Program>> added = services.global_programs.add(*name, *source);
  if (!added) return call->refuse(added.error());
  call->answer(201, description(services, **added).text());
}

void change_global_program(Services& services, const CallPtr& call) {
  const auto program = global_program_of(services, *call);
  if (!program) return;
  const Result<Body> body = Body::parse(call->body);
  if (!body) return call->refuse(body.error());
  const Result<std::optional<std::string>> name = body->text_if_given("name"), source = body->text_if_given("vpl_source");
  if (!name) return call->refuse(name.error());
  if (!source) return call->refuse(source.error());
  if (*source) {
    if (const std::optional<Mistakes> mistakes = services.programs.mistakes_in(std::string(tenancy::administration), program->name, **source)) return refuse_mistakes(*call, *mistakes);
  }
  const StateChanges changes = *source ? services.global_programs.preview(program->id, **source) : StateChanges();
  const Result<std::shared_ptr<const tenancy::Program>> changed = services.global_programs.change(program->id, *name, *source);
  if (!changed) return call->refuse(changed.error());
  JsonObject text = description(services, *changed ? **changed : *program);
  if (*source) changes.add_to(text);
  call->answer(200, text);
}

void remove_global_program(Services& services, const CallPtr& call) {
  const auto program = global_program_of(services, *call);
  if (!program) return;
  if (const Result<void> removed = services.global_programs.remove(program->id); !removed) return call->refuse(removed.error());
  call->answer(200, R"({"deleted": true})");
}

}  // namespace varpulis::server
