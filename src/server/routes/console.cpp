// What the console is made of, and what keeps its pages up to date.
#include "codec/bad_record.h"
#include "server/routes/handlers.h"
#include "server/services.h"

namespace varpulis::server {

void show_console(Services& services, const CallPtr& call) {
  if (services.console.is_empty()) {
    return call->refuse(404, "no_console",
                        "this build does not include the console. Hint: install a package, or run `./dev console "
                        "--build` to build the console "
                        "for build/release/varpulis and --console-dir");
  }
  Result<net::HttpAnswer> answer = services.console.answer(call->parameters.front(), call->takes_gzip);
  if (!answer) return call->refuse(answer.error());
  answer->headers += call->headers;
  call->client->answer(*call, std::move(*answer));
}

void follow_overview(Services& services, const CallPtr& call) {
  const auto named = call->query.find("pipeline");
  if (named == call->query.end()) return services.live.join(call, {});
  const std::shared_ptr<const tenancy::Program> program = services.directory.program(named->second);
  if (!program || program->tenant != call->caller.tenant)
    return call->refuse(404, "pipeline_not_found",
                        fmt::format("pipeline not found: {}. Hint: set `pipeline` to an id from /api/v1/pipelines",
                                    codec::excerpt(named->second)));
  services.live.join(call, program->id);
}

}  // namespace varpulis::server
