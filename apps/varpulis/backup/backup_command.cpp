// `varpulis backup`: fetches one from a server that runs, once or again and again.
#include "api_client/path.h"
#include "apps/varpulis/backup/backup_name.h"
#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "base/digits.h"
#include "base/display_width.h"
#include "base/json_writer.h"
#include "data/members.h"
#include "library/run_clock.h"
#include "transfer/archive_contents.h"

namespace varpulis::app {
namespace {

/// The bytes of one backup, checked as they come.
class BackupDownload {
 public:
  BackupDownload(api_client::Client& server, std::string path) : server_(server), path_(std::move(path)) {}

  [[nodiscard]] Result<std::string> next() {
    std::string bytes;
    while (bytes.empty() && !archive_.has_ended()) {
      VARPULIS_TRY(bytes, server_.fetch(fmt::format("{}/content?offset={}", path_, size)));
    }
    size += bytes.size();
    const auto index = [this](const journal::Frame& frame) {
      static_cast<void>(contents.add(frame));  // a newer server may send kinds that this release does not know
      return Result<void>();
    };
    VARPULIS_CHECK(archive_.read(bytes, index));
    return bytes;
  }

  std::uint64_t size = 0;
  transfer::ArchiveContents contents;

 private:
  api_client::Client& server_;
  const std::string path_;
  transfer::ArchiveReader archive_;
};

/// Only behind a backup that has succeeded, and by its time: a server that is down costs no old one.
Result<void> remove_old_backups(ObjectStore& store, const BackupName& newest, const Invocation& invocation,
                                Session& session) {
  VARPULIS_TRY(const std::vector<std::string> names, store.names());
  for (const std::string& text : names) {
    const bool is_unfinished = text.ends_with(journal::unfinished_suffix);
    const std::optional<BackupName> name = BackupName::parse(
        std::string_view(text).substr(0, text.size() - (is_unfinished ? journal::unfinished_suffix.size() : 0)));
    if (!name || name->tenant != newest.tenant || (!is_unfinished && !invocation.has("retention"))) continue;
    if (newest.time.ns - name->time.ns <= (is_unfinished ? ns_per_day : invocation.duration_ns("retention"))) continue;
    VARPULIS_CHECK(store.remove(text));
    session.out.write(fmt::format("Removed {}.\n", store.place_of(text)));
  }
  return {};
}

/// `is_denied`: the store, not the server, rejected the backup permanently.
Result<void> back_up(api_client::Client& server, ObjectStore& store, const Invocation& invocation, Session& session,
                     bool& is_denied) {
  const std::string tenant = invocation.text("tenant");
  const std::string body = invocation.has("tenant") ? JsonObject().set("tenant", tenant).text() : "{}";
  VARPULIS_TRY(const data::Map begun, server.ask("POST", "/api/v1/backups", body));
  const std::optional<EventTime> time = parse_time(text_member(begun, "created_at"));
  if (!time) return server.stranger();
  const BackupName name{.tenant = BackupName::label_of(tenant), .time = {time->ns - time->ns % ns_per_ms}};
  const std::string path = "/api/v1/backups/" + api_client::path_part(text_member(begun, "id"));
  BackupDownload download(server, path);
  bool has_download_failed = false;
  const Result<void> written = store.write(name.text(), [&] {
    Result<std::string> bytes = download.next();
    has_download_failed = !bytes;
    return bytes;
  });
  is_denied = !written && !has_download_failed && written.error().code() == ErrorCode::permission_denied;
  static_cast<void>(server.ask("DELETE", path));  // else it ends after a minute
  VARPULIS_CHECK(written);
  const auto& pipelines = download.contents.programs;
  std::size_t count = 0;
  for (const auto& pipeline : pipelines) {
    if (!tenancy::is_task(pipeline.record.id)) ++count;
    if (const std::string omission = download.contents.omission_of(pipeline); !omission.empty())
      session.error.write(fmt::format("note: {}\n", one_line(omission)));
  }
  session.error.flush();
  session.out.write(fmt::format("Backup {} written: {}, {} bytes.\n", store.place_of(name.text()),
                                counted(count, "pipeline"), grouped(download.size)));
  return remove_old_backups(store, name, invocation, session);
}

Result<int> run_backup(const Invocation& invocation, Session& session) {
  if (invocation.has("every") && invocation.duration_ns("every") < ns_per_s)
    return usage_error(session, fmt::format("--every must be at least 1s, got {}", invocation.text("every")));
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const auto store, open_backup_store(invocation.positionals[0], invocation, session.interrupted));
  RunClock clock(session.interrupted);
  for (bool is_first = true;; is_first = false) {
    const std::int64_t begun = clock.now();
    bool is_denied = false;
    const Result<void> done = back_up(*remote.server, *store, invocation, session, is_denied);
    session.out.flush();
    if (!invocation.has("every")) return done ? exit_fine : fail(session, done.error());
    if (session.interrupted) return exit_fine;
    if (is_denied && invocation.positionals[0].starts_with("s3://")) return done.error();
    // A wrong key or folder is to be noticed now, and a server that is away is not.
    if (!done && is_first && done.error().code() != ErrorCode::unavailable) return done.error();
    const std::int64_t every = invocation.duration_ns("every"), pause = done ? every : std::min(every, ns_per_minute);
    if (!done) {
      session.error.write(
          fmt::format("warning: backup failed, retrying in {} s: {}\n", pause / ns_per_s, done.error().message()));
      session.error.flush();
    }
    if (!clock.wait_until((done ? begun : clock.now()) + pause)) return exit_fine;
  }
}

}  // namespace

Command backup_command() {
  return {.name = "backup",
          .summary = "Back up a running server or cluster to a directory or S3",
          .description =
              "The backup is a single file that contains the tenants (keys, users and files) and the pipelines "
              "(versions, state and dead "
              "letters). It includes all data that was acknowledged before the command started. Requires the API key "
              "that the server was started "
              "with. S3 uses AWS_REGION, and credentials from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, web "
              "identity or the shared credentials "
              "file.",
          .examples = {{"create one backup", "varpulis backup backups/"},
                       {"back up periodically, as a service",
                        "varpulis backup s3://vault/varpulis --every 6h --retention 30d"}},
          .positionals = {{.name = "LOCATION",
                           .kind = ValueKind::directory,
                           .summary = "Destination directory, or s3://BUCKET/PREFIX",
                           .required = true}},
          .options = with_remote_options(
              {text_option("tenant", "TENANT", "Back up only this tenant (name or id) and its sub-tenants"),
               duration_option("every",
                               "Keep running and create a backup at this interval. A failed backup is reported and "
                               "retried within a minute"),
               duration_option("retention",
                               "Retention period. After each backup, older backups of the same scope (tenant or whole "
                               "server) are deleted from the "
                               "destination"),
               s3_option()}),
          .failure = "no backup was written",
          .run = &run_backup};
}

}  // namespace varpulis::app
