#include <filesystem>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/partition_options.h"
#include "apps/varpulis/remote/remote_options.h"
#include "apps/varpulis/remote/remote_text.h"

namespace varpulis::app {
namespace {

Result<Deployed> deploy(const Invocation& invocation, const std::string& path, Session& session) {
  VARPULIS_TRY(const RemoteText text, RemoteText::read(path, session));
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  std::string name = invocation.has("name") ? invocation.text("name") : remote.program;
  if (name.empty()) name = std::filesystem::path(path).stem().string();
  const JsonObject settings = partition_settings(invocation);
  if (invocation.has("new")) return deploy_text(*remote.server, name, text, nullptr, session, settings);
  VARPULIS_TRY(const std::vector<Pipeline> programs, list_pipelines(*remote.server));
  const Result<Pipeline> former = choose_pipeline(programs, name);
  if (!former && former.error().code() != ErrorCode::not_found) return former.error();
  if (!former) return deploy_text(*remote.server, name, text, nullptr, session, settings);
  VARPULIS_TRY(Deployed deployed, deploy_text(*remote.server, name, text, &*former, session));
  const Result<void> scaled = apply_partition_options(*remote.server, *former, invocation);
  if (scaled) return deployed;
  return Error(scaled.error().code(),
               "the new version was deployed, but its partitions are unchanged: " + scaled.error().message());
}

int run(const Invocation& invocation, Session& session) {
  if (!invocation.argument_or("file"))
    return usage_error(session,
                       "deploy requires exactly one program file. Hint: pass it either as an argument or with --file");
  const std::string path = *invocation.argument_or("file");
  if (path == "-" && !invocation.has("name"))
    return usage_error(session, "--name is required when the program is read from standard input");
  const Result<Deployed> deployed = deploy(invocation, path, session);
  if (!deployed) return fail(session, fmt::format("Deploy failed: {}", deployed.error().message()));
  const Pipeline& program = deployed->program;
  session.out.write(fmt::format("Pipeline deployed successfully!\n  ID:     {}\n  Name:   {}\n  Status: {}\n",
                                one_line(program.id), one_line(program.name),
                                program.is_paused() ? "paused" : "running"));
  if (deployed->is_reloaded) session.out.write("  State:  preserved from the previous version\n");
  return exit_fine;
}

}  // namespace

Command deploy_command() {
  return {
      .name = "deploy",
      .summary = "Deploy a program to a server as a pipeline",
      .description =
          "If a pipeline with the same name exists, the new version replaces it and preserves all compatible state. "
          "Imported files are uploaded "
          "with the program.",
      .examples = {{"deploy or update a program", "varpulis deploy rules.vpl"},
                   {"deploy under a different name", "varpulis deploy -f rules.vpl -n plant"}},
      .positionals = {{.name = "FILE", .kind = ValueKind::file, .summary = "Program file, or - for standard input"}},
      .options = with_remote_options(with_partition_options(
          {{.name = "file",
            .letter = 'f',
            .kind = ValueKind::file,
            .summary = "Program file, as an alternative to the argument"},
           text_option("name", "NAME", "Pipeline name. Default: the file name without .vpl").or_letter('n'),
           {.name = "new", .summary = "Create a new pipeline even if one with the same name exists"}})),
      .failure = "the program has errors, or the server rejected it",
      .run = &run};
}

}  // namespace varpulis::app
