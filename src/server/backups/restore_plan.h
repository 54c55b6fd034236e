#pragma once
// What a backup has, and what a restore of it would do to this server. Nothing changes here.
#include <map>
#include <set>
#include <string>
#include <vector>

#include "server/accounts.h"
#include "server/backups/archive.h"
#include "server/backups/backup_parts.h"

namespace varpulis::server {

/// Is filled frame by frame.
struct BackupContents {
  struct Program {
    tenancy::Program record;
    std::vector<tenancy::Version> versions;
    std::uint64_t bytes = 0;  // of its state
  };
  ArchiveHead head;
  std::vector<tenancy::Account> accounts;
  std::vector<Program> programs;
  std::map<std::string, std::uint64_t> file_bytes;  // by tenant; empty: of the audit log

  /// Errors: the frame is none of a backup that `release` can read.
  [[nodiscard]] Result<void> add(const journal::Frame& frame, const ArchiveHead& read_head, std::string_view release);

 private:
  std::string file_tenant_;  // of the last file
};

struct RestoreRequest {
  std::string tenant = {};    // id or name in the backup; empty: all
  std::string pipeline = {};  // likewise
  bool replaces = false;      // pipelines and files that are here go back to those of the backup
};

struct RestorePlan {
  struct Program {
    tenancy::Program record;  // with the ids that it has here
    std::vector<tenancy::Version> versions;
    std::vector<Programs::ProgramPtr> replaced;
  };
  TenantIds ids;
  std::vector<tenancy::Account> accounts;   // with the ids that they have here
  std::map<std::string, Program> programs;  // by their ids in the backup
  std::set<std::string> file_tenants;       // likewise; empty: the audit log
  bool replaces_files = false;
  std::vector<std::string> notes;  // what is left out, and why

  /// Errors: the backup lacks what is asked for, the server has it already, or its disk has no room.
  [[nodiscard]] static Result<RestorePlan> of(const BackupContents& contents, const RestoreRequest& request,
                                              const BackupParts& parts);
};

}  // namespace varpulis::server
