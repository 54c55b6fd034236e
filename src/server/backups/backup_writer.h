#pragma once
// Makes the bytes of a backup, as they are asked for, while the server works on. Each pipeline is in it as it was at one
// moment after the backup began; the files of a tenant are of a later one.
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "journal/disk.h"
#include "server/backups/archive.h"
#include "server/backups/backup_parts.h"

namespace varpulis::server {

/// For one thread at a time, which may wait.
class BackupWriter {
 public:
  /// Of a tenant with its sub-tenants; an empty one: of the whole server. `id` is that of no other backup.
  BackupWriter(const BackupParts& parts, const std::string& tenant, const std::string& id);
  ~BackupWriter();
  BackupWriter(const BackupWriter&) = delete;
  BackupWriter& operator=(const BackupWriter&) = delete;

  /// Some megabytes at most. Empty: that was all, or a pipeline that is being changed has to be asked again.
  [[nodiscard]] Result<std::string> next();
  [[nodiscard]] bool has_ended() const { return steps_.empty(); }

 private:
  enum class Step : std::uint8_t { done, goes_on, waits };

  void add_tenant(const std::string& tenant);
  [[nodiscard]] Result<Step> write(ArchiveKind kind, std::string_view bytes);
  [[nodiscard]] Result<Step> write_program(const tenancy::Program& listed);
  [[nodiscard]] Result<Step> find_tenant_files(const std::string& tenant);
  [[nodiscard]] Result<Step> find_files(const std::string& folder);
  /// `tenant`: empty for those of the audit log.
  [[nodiscard]] Result<Step> write_files(const std::string& tenant);

  const BackupParts& parts_;
  const std::string snapshot_folder_;
  std::deque<std::function<Result<Step>()>> steps_;
  journal::FrameWriter frames_;
  std::string bytes_ = archive_line();
  std::unique_ptr<hosting::StateExport> state_;  // of the pipeline that is being written
  std::string folder_;                           // of these:
  std::vector<std::string> files_;               // that are left, the next one last
  std::unique_ptr<journal::File> file_;
  std::uint64_t file_at_ = 0, file_end_ = 0;
};

}  // namespace varpulis::server
