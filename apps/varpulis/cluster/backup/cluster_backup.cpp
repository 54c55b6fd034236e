#include "apps/varpulis/cluster/backup/cluster_backup.h"

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "cluster/backup/cluster_copy.h"

namespace varpulis::app {

std::vector<Option> with_backup_options(std::vector<Option> own) {
  own.push_back({.name = "tenant",
                 .kind = ValueKind::text,
                 .value_name = "NAME",
                 .summary = "Back up, or restore, only this one and its sub-tenants; by its name or id"});
  own.push_back({.name = "from",
                 .kind = ValueKind::directory,
                 .value_name = "DIR",
                 .summary = "For backup: ask no cluster, and take it from the --state-dir of the last coordinator or "
                            "machine, which is stopped"});
  own.push_back(s3_option());
  return own;
}

std::optional<int> run_backup_action(const Invocation& invocation, Session& session, std::string_view local) {
  const std::string& action = invocation.positionals.front();
  const bool is_backup = action == "backup";
  if (!is_backup && action != "restore") {
    for (const Option& each : with_backup_options({})) {
      // Variables are set for other commands, too.
      if (!invocation.gave(each.name) || !each.environment.empty()) continue;
      session.error.write(fmt::format("Error: --{} belongs to `varpulis cluster backup` and `restore`\n", each.name));
      return exit_usage;
    }
    return std::nullopt;
  }
  const auto is_stray = [&](const Option& each) {
    const bool fits = each.name == "tenant" || each.name == (is_backup ? "from" : "yes") ||
                      (each.name == "checkpoint-store" && invocation.has("from"));
    return !fits && each.environment.empty() && invocation.gave(each.name);
  };
  if (invocation.positionals.size() != 2 || std::ranges::any_of(invocation.command->options, is_stray)) {
    session.error.write(fmt::format("Error: it is `varpulis cluster {} DIR [--tenant NAME] {}`\n", action,
                                    is_backup ? "[--from DIR [--checkpoint-store PLACE]]" : "[--yes]"));
    return exit_usage;
  }
  const Result<Remote> remote = invocation.has("from") ? Remote() : open_remote(invocation, session, local);
  if (!remote) return fail(session, remote.error());
  const Result<int> code = is_backup ? back_up_cluster(remote->server.get(), invocation, session)
                                     : restore_cluster(*remote->server, invocation, session);
  return code ? *code : fail(session, code.error());
}

}  // namespace varpulis::app
