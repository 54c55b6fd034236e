#include <filesystem>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/remote/remote_options.h"
#include "apps/varpulis/remote/remote_text.h"
#include "detect/rule_files.h"

namespace varpulis::app {
namespace {

/// `fraud/cards.vpl` in the folder is the program `fraud/cards`.
std::string name_of(const std::filesystem::path& path, const std::string& folder) {
  return path.lexically_relative(folder).replace_extension().generic_string();
}

Result<Deployed> deploy_rule(api_client::Client& server, const std::vector<Pipeline>& existing, const std::string& name,
                             const RemoteText& text, bool resets_state, Session& session) {
  const Result<Pipeline> former = choose_pipeline(existing, name);
  if (!former && former.error().code() != ErrorCode::not_found) return former.error();
  if (!former || !resets_state) return deploy_text(server, name, text, former ? &*former : nullptr, session);
  // As another version first: if the server finds mistakes in it, the old one stays.
  if (former->is_running() || former->is_paused()) VARPULIS_CHECK(deploy_text(server, name, text, &*former, session));
  VARPULIS_CHECK(remove_pipeline(server, *former));
  return deploy_text(server, name, text, nullptr, session);
}

Result<int> run(const Invocation& invocation, Session& session) {
  const std::string folder = invocation.text("dir");
  std::error_code error;
  if (!std::filesystem::is_directory(folder, error))
    return fail(session, fmt::format("directory {} not found. Hint: set --dir to the directory "
                                     "that contains the .vpl files",
                                     folder));
  if (has_sigma_rules(folder))
    session.error.write(
        fmt::format("warning: the Sigma rules in {0} are not deployed. Hint: use `varpulis deploy {0}`\n", folder));
  report_skipped_sql({folder}, session);
  VARPULIS_TRY(const std::vector<std::string> files, detect::rule_files_at(folder));
  if (files.empty())
    return fail(session,
                fmt::format("no {} files found in {}. Hint: set --dir to the directory that contains the programs",
                            detect::rule_extension, folder));
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const std::vector<Pipeline> existing, list_pipelines(*remote.server));
  const bool resets_state = invocation.has("undeploy-existing");
  std::size_t deployed = 0, failed = 0;
  for (const std::string& path : files) {
    if (session.interrupted) break;
    const std::string name = name_of(path, folder);
    const Result<RemoteText> text = RemoteText::read(path, session);
    if (text && !text->has_streams()) {
      session.out.write(fmt::format("  {}: skipped (defines no streams)\n", name));
      continue;
    }
    const auto result = text ? deploy_rule(*remote.server, existing, name, *text, resets_state, session) : text.error();
    ++(result ? deployed : failed);
    const bool is_update = result && result->state;
    if (is_update) session.error.write(result->state->warnings(result->program));
    const std::string state = is_update ? ", state " + result->state->summary() : "";
    if (result) session.out.write(fmt::format("  {}: deployed{}\n", name, state));
    else fail(session, fmt::format("{}: {}", name, result.error().message()));
  }
  session.out.write(fmt::format("{} deployed, {} failed\n", deployed, failed));
  return failed == 0 ? exit_fine : exit_failed;
}

}  // namespace

Command deploy_rules_command() {
  return {.name = "deploy-rules",
          .summary = "Deploy all programs in a directory to a server",
          .description =
              "Each file becomes a pipeline named after the file. An existing pipeline is updated and keeps all "
              "compatible state; a warning names each reset stream. "
              "If a file fails, the "
              "others are still deployed.",
          .examples = {{"deploy a directory of rules", "varpulis deploy-rules -d rules/"}},
          .options = with_remote_options({{.name = "dir",
                                           .letter = 'd',
                                           .kind = ValueKind::directory,
                                           .value_name = "DIR",
                                           .summary = "Directory to search recursively for .vpl files",
                                           .required = true},
                                          {.name = "undeploy-existing",
                                           .summary = "Discard the state of existing pipelines with the same names"}}),
          .failure = "at least one program was not deployed",
          .run = &run};
}

}  // namespace varpulis::app
