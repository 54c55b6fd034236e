#include "apps/varpulis/server/trial.h"

#include <cstddef>

#include "apps/varpulis/server/trials/trial_kinds.h"
#include "os/sandbox.h"
#include "server/body.h"
#include "server/uploaded_files.h"

namespace varpulis::app {
namespace {

constexpr os::SandboxLimits trial_limits{.memory_bytes = std::uint64_t{1} << 30U, .cpu_seconds = 15, .open_files = 16};

Result<TrialAnswer> answer_trial(const Session& session) {
  if (!os::enter_sandbox(trial_limits))
    return Error(
        ErrorCode::unsupported,
        "cannot create a sandbox for the program on this host. Hint: check that the kernel and container runtime "
        "allow seccomp filters");
  const std::string request = session.input.read_to_end().value;
  const std::size_t line = std::min(request.find('\n'), request.size());
  VARPULIS_TRY(const server::Body head, server::Body::parse(std::string_view(request).substr(0, line)));
  VARPULIS_TRY(const server::Body body, server::Body::parse(std::string_view(request).substr(line)));
  VARPULIS_TRY(const std::string kind, head.text("kind"));
  VARPULIS_TRY(const std::string files, head.text("files"));
  const Result<std::string> given = kind == "verify" ? head.text("running") : body.text("source");
  VARPULIS_TRY(const std::string source, kind == "infer" ? Result<std::string>(std::string()) : given);
  const bool takes_files = kind != "infer" && kind != "verify" && kind != "playground";
  VARPULIS_TRY(const std::string uploads,
               takes_files ? server::with_requested_files(source, body) : Result<std::string>(std::string()));
  const Trial trial{
      .catalog = session.catalog, .head = head, .body = body, .source = source, .files = files, .uploads = uploads};
  if (kind == "infer") return try_inference(trial);
  if (kind == "run") return try_run(trial);
  if (kind == "whynot") return try_whynot(trial);
  if (kind == "compare") return try_comparison(trial);
  if (kind == "backtest") return try_backtest(trial);
  if (kind == "test") return try_scenario(trial);
  if (kind == "plan") return try_plan(trial);
  if (kind == "verify") return try_verification(trial);
  if (kind == "playground") return try_in_playground(trial);
  return Error(ErrorCode::invalid_argument,
               fmt::format("internal error: unknown sandbox operation `{}`. Hint: report this as a bug", kind));
}

}  // namespace

int run_trial(Session& session) {
  const Result<TrialAnswer> answer = answer_trial(session);
  session.out.write((answer ? answer->head : JsonObject().set("error", answer.error().message()).text()) + "\n");
  if (answer) session.out.write(answer->rest);
  return session.out.flush() ? exit_fine : exit_failed;
}

}  // namespace varpulis::app
