#pragma once
// What a restore would do to this server. Only restore_archive() changes anything.
#include <map>
#include <set>
#include <string>
#include <vector>

#include "hosting/transfer.h"
#include "server/accounts.h"
#include "server/backups/backup_parts.h"
#include "transfer/archive_contents.h"

namespace varpulis::server {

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
    bool has_state = true;
    std::string affinity = {};
    hosting::StateImport::Purpose purpose = hosting::StateImport::Purpose::restore;
  };
  TenantIds ids;
  std::vector<tenancy::Account> accounts;         // with the ids that they have here
  std::map<std::string, Program> programs;        // by their ids in the backup
  std::set<std::string> file_tenants;             // likewise; empty: the audit log
  std::vector<tenancy::Command> cluster_records;  // puts groups, connectors and models
  std::map<std::string, std::string> models;      // their files, by the ids that they have here
  bool replaces_files = false;
  bool has_whole_tenants = false;  // no pipeline was selected
  std::vector<std::string> notes;  // what is left out, and why

  /// Errors: the backup lacks what is asked for, the server has it already, or its disk has no room.
  [[nodiscard]] static Result<RestorePlan> of(const transfer::ArchiveContents& contents, const RestoreRequest& request,
                                              const BackupParts& parts);
};

/// From the archive that the plan was made for. Gives a sentence for each thing that its user should know. After an
/// error the pipelines run whose tenant was complete. Blocks.
[[nodiscard]] Result<std::vector<std::string>> restore_archive(const BackupParts& parts, const RestorePlan& plan,
                                                               const transfer::ArchiveInput& archive);

}  // namespace varpulis::server
