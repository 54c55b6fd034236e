#include "apps/varpulis/cli/temporary_folder.h"

#include <cerrno>
#include <cstdlib>
#include <filesystem>

namespace varpulis::app {

Result<TemporaryFolder> TemporaryFolder::make(const Session& session) {
  std::string path = session.environment("TMPDIR").value_or("/tmp") + "/varpulis-XXXXXX";
  if (::mkdtemp(path.data()) == nullptr) return Error(ErrorCode::io, fmt::format("cannot make a folder like {}: {}", path, std::strerror(errno)));
  return TemporaryFolder(std::move(path));
}

TemporaryFolder::~TemporaryFolder() {
  std::error_code error;
  if (!path_.empty()) std::filesystem::remove_all(path_, error);
}

}  // namespace varpulis::app
