#include "apps/varpulis/backup/snapshot_process.h"

#include "server/backups/file_snapshot.h"

namespace varpulis::app {

std::optional<int> run_snapshot_process(std::span<const std::string> arguments, Session& session) {
  if (arguments.size() != 3 || arguments[0] != server::snapshot_argument) return std::nullopt;
  if (const Result<void> made = server::snapshot_files(arguments[1], arguments[2]); !made)
    session.out.write(made.error().message());
  return session.out.flush() ? exit_fine : exit_failed;
}

}  // namespace varpulis::app
