#include "os/path.h"

#include <filesystem>

namespace varpulis::os {

const PathSyntax native_syntax = PathSyntax::posix;

bool is_link(const std::string& path) {
  std::error_code missing;
  return std::filesystem::is_symlink(path, missing);
}

std::string resolved_path(const std::string& path) {
  std::error_code missing;
  return std::filesystem::canonical(path, missing).string();
}

std::error_code remove_tree(const std::string& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  return error;
}

}  // namespace varpulis::os
