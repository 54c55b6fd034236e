#include "apps/varpulis/backup/backup_store.h"

#include <filesystem>

#include "apps/varpulis/backup/backup_name.h"
#include "cluster/backup/legacy_backup.h"
#include "connect/bucket_store.h"
#include "node/backup/cluster_backup.h"
#include "os/path.h"

namespace varpulis::app {

Option s3_option() {
  return text_option("s3-url", "URL", "Endpoint of an S3-compatible object store. Default: Amazon S3")
      .or_variable("AWS_ENDPOINT_URL");
}

Result<std::unique_ptr<ObjectStore>> open_backup_store(const std::string& place, const Invocation& invocation,
                                                       const std::atomic<bool>& interrupted) {
  const auto is_cancelled = [&interrupted] { return interrupted.load(); };
  // A server abandons a backup or a restore after a minute without a request.
  return connect::open_object_store(
      place, invocation.text("s3-url"),
      {.budget = std::chrono::seconds(55), .attempts_min = 3, .is_cancelled = is_cancelled});
}

Result<void> ChosenBackup::read(const ObjectStore::Sink& sink) const {
  return is_legacy ? cluster::read_legacy_backup(*store, sink) : store->read(name, sink);
}

Result<ChosenBackup> choose_backup(const std::string& place, const Invocation& invocation,
                                   const std::atomic<bool>& interrupted) {
  std::error_code error;
  const bool is_object = place.starts_with("s3://");
  if (!is_object && place.find("://") == std::string::npos && !std::filesystem::exists(place, error))
    return Error(ErrorCode::not_found,
                 fmt::format("backup file or directory {} does not exist. Hint: check the path", place));
  ChosenBackup chosen;
  if (is_object ? place.ends_with(BackupName::suffix) : std::filesystem::is_regular_file(place, error)) {
    const std::size_t name_begin = os::name_offset(place);
    VARPULIS_TRY(chosen.store,
                 open_backup_store(name_begin == 0 ? "." : place.substr(0, name_begin), invocation, interrupted));
    chosen.name = place.substr(name_begin);
    return chosen;
  }
  VARPULIS_TRY(chosen.store, open_backup_store(place, invocation, interrupted));
  VARPULIS_TRY(const std::vector<std::string> names, chosen.store->names());
  std::optional<BackupName> newest;
  std::string other;
  for (const std::string& text : names) {
    const std::optional<BackupName> name = BackupName::parse(text);
    if (!name) continue;
    if (!name->tenant.empty() && name->tenant != BackupName::label_of(invocation.text("tenant"))) other = text;
    else if (!newest || name->time > newest->time) newest = name;
  }
  // In a directory with both kinds, each restore command takes what its own backup command wrote.
  if (!newest || invocation.command->name == "cluster") {
    VARPULIS_TRY(chosen.name, node::find_cluster_backup(*chosen.store));
    chosen.is_legacy = chosen.name == cluster::legacy_backup_name;
    if (!chosen.name.empty()) return chosen;
  }
  if (!newest) {
    return Error(
        ErrorCode::not_found,
        other.empty()
            ? fmt::format("no backup found in {}. Hint: pass the location that `varpulis backup` wrote to", place)
            : fmt::format("{} contains only single-tenant backups, such as {}. Hint: pass the path of one backup, or "
                          "select its tenant "
                          "with --tenant",
                          place, other));
  }
  chosen.name = newest->text();
  return chosen;
}

}  // namespace varpulis::app
