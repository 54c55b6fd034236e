// `/api/v1/pipelines/{id}/files`: the uploaded files of tables and lookups.
#include "server/cluster/cluster.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "server/uploaded_files.h"
#include "vpl/attached_files.h"

namespace varpulis::server {

void list_program_files(Services& /*services*/, const CallPtr& call, const ProgramPtr& program) {
  JsonList list;
  const vpl::AttachedFiles attached(program->source);
  for (const auto& [path, file] : attached.files) list.add(JsonObject().set("path", path).set("bytes", file.size()));
  call->answer(200, JsonObject().set("files", list).set("bytes_max", vpl::AttachedFiles::bytes_max));
}

void replace_program_files(Services& services, const CallPtr& call, const ProgramPtr& program) {
  const Result<Body> body = Body::parse(call->body);
  if (!body) return call->refuse(body.error());
  if (const auto files = body->objects_if_given("files"); files && files->empty())
    return call->refuse(Error(ErrorCode::invalid_argument,
                              "`files` is missing or empty. Hint: list each file with its `path` and `content`"));
  const Result<std::string> source = with_requested_files(program->source, *body);
  if (!source) return call->refuse(source.error());
  if (const Result<void> fits = check_upgraded_for_source(services.cluster, *source); !fits)
    return call->refuse(fits.error());
  services.programs.reload(*program, *source, Programs::Resets::allowed,
                           answer_with_changes(call, JsonObject().set("reloaded", true)));
}

}  // namespace varpulis::server
