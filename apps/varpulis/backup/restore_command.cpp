// `varpulis restore`: sends a backup to a server that runs, which checks all of it before it changes anything.
#include "api_client/path.h"
#include "apps/options/text_table.h"
#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "base/digits.h"
#include "base/hinted_message.h"
#include "base/json_writer.h"
#include "data/members.h"
#include "library/run_clock.h"
#include "server/route.h"

namespace varpulis::app {
namespace {

Result<void> send_backup(api_client::Client& server, const std::string& path, const ChosenBackup& backup) {
  std::uint64_t sent = 0;
  return backup.read([&](std::string_view bytes) -> Result<void> {
    while (!bytes.empty()) {
      const std::string_view part = bytes.substr(0, server::Route::small_body);
      VARPULIS_CHECK(server.upload(fmt::format("{}/content?offset={}", path, sent), part));
      sent += part.size();
      bytes.remove_prefix(part.size());
    }
    return {};
  });
}

/// Gives what the server says when it has begun.
Result<data::Map> begin_restore(api_client::Client& server, const ChosenBackup& backup, const Invocation& invocation) {
  VARPULIS_TRY(const data::Map begun, server.ask("POST", "/api/v1/restores"));
  const std::string path = "/api/v1/restores/" + api_client::path_part(text_member(begun, "id"));
  const Result<void> sent = send_backup(server, path, backup);
  JsonObject body;
  body.set("tenant", invocation.text("tenant")).set("pipeline", invocation.text("pipeline"));
  body.set("replace", invocation.has("replace")).set("dry_run", invocation.has("dry-run"));
  const Result<api_client::Client::Answer> answer =
      sent ? server.call("POST", path + "/apply", body.text()) : sent.error();
  if (sent && !answer) return answer.error();
  if (answer && !answer->is_refusal()) return answer->body;
  const Error error = answer ? answer->refusal() : answer.error();
  return Error(error.code(),
               backup.store->place_of(backup.name) + ": " + before_hint(error.message(), ". Nothing was changed"));
}

std::string restored_table(const data::Map& report) {
  std::map<std::string, std::string> tenants;
  for (const data::Map& each : objects_member(report, "tenants"))
    tenants[text_member(each, "id")] = text_member(each, "name");
  std::vector<TableColumn> columns{{.heading = "tenant", .cells = {}},
                                   {.heading = "pipeline", .cells = {}},
                                   {.heading = "status", .cells = {}, .is_optional = true},
                                   {.heading = "", .cells = {}, .is_optional = true}};
  std::vector<data::Map> restored = objects_member(report, "pipelines");
  std::ranges::sort(restored, {}, [&tenants](const data::Map& each) {
    return std::pair(tenants[text_member(each, "tenant_id")], text_member(each, "name"));
  });
  for (const data::Map& each : restored) {
    columns[0].cells.push_back(one_line(tenants[text_member(each, "tenant_id")]));
    columns[1].cells.push_back(one_line(text_member(each, "name")));
    columns[2].cells.push_back(one_line(text_member(each, "status")));
    columns[3].cells.emplace_back(truth_member(each, "replaces") ? "replaces the existing pipeline" : "");
  }
  const std::size_t pipelines = columns[0].cells.size();
  return fmt::format("{} and {}.\n{}", counted(tenants.size(), "tenant"), counted(pipelines, "pipeline"),
                     pipelines == 0 ? std::string() : text_table(columns, 2));
}

Result<int> restore_backup(const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const ChosenBackup backup, choose_backup(invocation.positionals[0], invocation, session.interrupted));
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(data::Map report, begin_restore(*remote.server, backup, invocation));
  RunClock clock(session.interrupted);
  for (const std::string path = "/api/v1/restores/" + api_client::path_part(text_member(report, "id"));
       text_member(report, "state") == "restoring";) {
    if (!clock.wait_until(clock.now() + 100 * ns_per_ms))
      return Error(
          ErrorCode::cancelled,
          "interrupted; the restore continues on the server. Hint: check the result with `varpulis pipelines`");
    Result<data::Map> now = remote.server->ask("GET", path);
    if (!now) {
      return Error(now.error().code(),
                   add_to_hint(now.error().message(),
                               "if the server stopped during the restore, run the restore again with --replace"));
    }
    report = std::move(*now);
  }
  if (text_member(report, "state") == "failed")
    return Error(ErrorCode::unavailable, one_line(text_member(report, "error")));
  session.out.write(fmt::format("{} from {}: {}", invocation.has("dry-run") ? "Would restore" : "Restored",
                                backup.store->place_of(backup.name), restored_table(report)));
  for (const std::string& note : texts_member(report, "notes"))
    session.error.write(fmt::format("note: {}\n", one_line(note)));
  return exit_fine;
}

}  // namespace

Command restore_command() {
  return {
      .name = "restore",
      .summary = "Restore tenants and pipelines into a running server or cluster",
      .description =
          "The server validates the whole backup first, and changes nothing if the backup is corrupt or from a newer "
          "version. A restore adds "
          "missing objects and removes no others; keys revoked since the backup stay revoked. Pipelines resume from "
          "the state in the backup, "
          "so the original server must no longer run them. Requires the API key that the server was started with.",
      .examples = {{"restore the latest backup into an empty server", "varpulis restore backups/"},
                   {"revert one tenant to its backup", "varpulis restore s3://vault/varpulis --tenant acme --replace"}},
      .positionals = {{.name = "BACKUP",
                       .kind = ValueKind::file,
                       .summary =
                           "Backup file or S3 object. A directory or s3://BUCKET/PREFIX selects its latest backup",
                       .required = true}},
      .options = with_remote_options(
          {text_option("tenant", "TENANT", "Restore only this tenant (name or id) and its sub-tenants"),
           text_option("pipeline", "PIPELINE", "Restore only this pipeline (name or id)"),
           {.name = "replace", .summary = "Overwrite existing pipelines and files with the versions in the backup"},
           {.name = "dry-run",
            .summary = "Validate the backup and show what would be restored, without changing anything"},
           s3_option()}),
      .failure = "the backup was rejected or the restore is incomplete; see the error message",
      .run = &restore_backup};
}

}  // namespace varpulis::app
