#include "cluster/replica.h"

#include <filesystem>

#include <fmt/format.h>

namespace varpulis::cluster {

Result<void> move_if_there(const std::string& from, const std::string& to) {
  std::error_code error;
  if (std::filesystem::exists(from, error)) std::filesystem::rename(from, to, error);
  if (error)
    return Error(ErrorCode::io,
                 fmt::format("cannot move {} to {}: {}. Hint: check the free space and permissions of both directories",
                             from, to, error.message()));
  return {};
}

}  // namespace varpulis::cluster
