// `/api/v1/pipelines/{id}/pause` and `/resume`, and what a paused pipeline answers to other requests.
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {
namespace {

Programs::Done answer_with_status(CallPtr call, const tenancy::Program& program, std::string_view status) {
  std::string text = JsonObject().set("id", program.id).set("name", program.name).set("status", status).text();
  return [call = std::move(call), text = std::move(text)](const Result<void>& done) {
    if (done) call->answer(200, text);
    else call->refuse(done.error());
  };
}

}  // namespace

std::string paused_text(const tenancy::Program& program) {
  return fmt::format("{0} is paused. Hint: run `varpulis resume {0}` or POST /api/v1/pipelines/{1}/resume",
                     program.name, program.id);
}

void refuse_paused(const Call& call, const tenancy::Program& program) {
  call.refuse(409, "pipeline_paused", paused_text(program));
}

void refuse_for(const Call& call, const tenancy::Program& program, const Error& error) {
  if (error.code() == ErrorCode::cancelled) refuse_paused(call, program);
  else call.refuse(error);
}

void pause_program(Services& services, const CallPtr& call, const ProgramPtr& program) {
  if (!services.worker.keeps_state()) {
    return call->refuse(
        409, "not_kept",
        fmt::format(
            "cannot pause {}: this server does not persist state or source offsets. Hint: start the server with "
            "--state-dir",
            program->name));
  }
  services.programs.pause(program->id, answer_with_status(call, *program, "paused"));
}

void resume_program(Services& services, const CallPtr& call, const ProgramPtr& program) {
  services.programs.resume(program->id, answer_with_status(call, *program, "running"));
}

}  // namespace varpulis::server
