#include "apps/varpulis/cluster/backup/cluster_backup.h"

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/cluster/storage_options.h"
#include "apps/varpulis/remote/remote_options.h"
#include "base/digits.h"
#include "base/display_width.h"
#include "base/hinted_message.h"
#include "library/run_clock.h"
#include "node/backup/cluster_backup.h"
#include "os/temporary_folder.h"

namespace varpulis::app {
namespace {

std::string counts_of(const tenancy::Contents& contents) {
  const auto tenants = std::ranges::count_if(contents.tenants.all(),
                                             [](const auto& each) { return each->id != tenancy::administration; });
  return counted(static_cast<std::size_t>(tenants), "tenant") + " and " +
         counted(contents.program_names.size(), "pipeline");
}

std::string unreplicated_in(const tenancy::Contents& contents) {
  std::vector<std::string> names;
  for (const auto& program : contents.programs.all()) {
    const auto placement = contents.placements.find(tenancy::placement_id(program->id, program->number));
    if (placement && !placement->is_replicated) names.push_back(one_line(program->name));
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

void print_backup_note(Session& session, const std::string& note) {
  session.error.write(fmt::format("note: {}\n", one_line(note)));
}

Result<void> run_cluster_backup(const node::BackupContext& context, const Remote& remote, const Invocation& invocation,
                                Session& session) {
  const std::string& place = invocation.positionals[1];
  VARPULIS_TRY(const auto store, open_backup_store(place, invocation, session.interrupted));
  VARPULIS_TRY(const tenancy::Contents saved, node::back_up_cluster(context, remote.server.get(), *store));
  session.out.write(fmt::format("Backup {} contains {}.\n", place, counts_of(saved)));
  if (const std::string names = unreplicated_in(saved); !names.empty())
    session.out.write(fmt::format(
        "The backup omits the state of these pipelines, which is stored only on their nodes: {}.\n", names));
  return {};
}

Result<void> run_cluster_restore(const node::BackupContext& context, const Remote& remote, const Invocation& invocation,
                                 Session& session) {
  const Result<ChosenBackup> backup = choose_backup(invocation.positionals[1], invocation, session.interrupted);
  if (!backup && backup.error().code() == ErrorCode::not_found)
    return Error(ErrorCode::not_found,
                 add_to_hint(backup.error().message(), "pass the location of a completed `varpulis cluster backup`"));
  if (!backup) return backup.error();
  VARPULIS_TRY(const node::RestoredCluster restored,
               node::restore_cluster(context, *remote.server, std::bind_front(&ChosenBackup::read, &*backup),
                                     invocation.has("yes")));
  session.out.write(fmt::format("Restored: {}.\n", counts_of(restored.records)));
  if (const std::string names = unreplicated_in(restored.records); !names.empty())
    session.out.write(fmt::format(
        "These pipelines resume from the local state on their node, or start with empty state: {}.\n", names));
  for (const std::string& note : restored.notes) print_backup_note(session, note);
  return {};
}

Result<void> run_cluster_transfer(bool is_backup, const Invocation& invocation, Session& session,
                                  std::string_view local) {
  VARPULIS_TRY(const Remote remote, invocation.has("from") ? Remote() : open_remote(invocation, session, local));
  VARPULIS_TRY(const os::TemporaryFolder scratch, os::TemporaryFolder::make(session.temporary_directory()));
  std::atomic<bool> never = false;
  RunClock clock(never);
  const node::BackupContext context{.interrupted = session.interrupted,
                                    .clock = clock,
                                    .scratch = scratch.path(),
                                    .release = std::string(version()),
                                    .open_store = &open_checkpoint_store,
                                    .tenant = invocation.text("tenant"),
                                    .state_directory = invocation.text("from"),
                                    .checkpoints = {.servers = {},
                                                    .checkpoints = invocation.text("checkpoint-store"),
                                                    .s3_url = invocation.text("s3-url")},
                                    .etcd_program = session.environment("VARPULIS_ETCD_SERVER").value_or(""),
                                    .nats_program = session.environment("VARPULIS_NATS_SERVER").value_or(""),
                                    .note = std::bind_front(&print_backup_note, std::ref(session))};
  return (is_backup ? run_cluster_backup : run_cluster_restore)(context, remote, invocation, session);
}

}  // namespace

std::vector<Option> with_backup_options(std::vector<Option> own) {
  own.push_back(text_option("tenant", "NAME", "Back up or restore only this tenant (name or id) and its sub-tenants"));
  own.push_back(directory_option("from",
                                 "For backup: create an offline backup from this --state-dir of the last surviving "
                                 "coordinator or node, which must be "
                                 "stopped"));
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
      return usage_error(
          session,
          fmt::format("--{} is valid only for `varpulis cluster backup` and `varpulis cluster restore`", each.name));
    }
    return std::nullopt;
  }
  const auto is_stray = [&](const Option& each) {
    const bool fits = each.name == "tenant" || each.name == (is_backup ? "from" : "yes") ||
                      (each.name == "checkpoint-store" && invocation.has("from"));
    return !fits && each.environment.empty() && invocation.gave(each.name);
  };
  if (invocation.positionals.size() != 2 || std::ranges::any_of(invocation.command->options, is_stray)) {
    return usage_error(session,
                       fmt::format("invalid arguments. Usage: varpulis cluster {} DIR [--tenant NAME] {}", action,
                                   is_backup ? "[--from DIR [--checkpoint-store LOCATION]]" : "[--yes]"));
  }
  const Result<void> done = run_cluster_transfer(is_backup, invocation, session, local);
  return done ? exit_fine : fail(session, done.error());
}

}  // namespace varpulis::app
