#include "os/path.h"

#include <algorithm>

#include "base/split.h"
#include "os/file_system.h"

namespace varpulis::os {
namespace {

/// Windows reserves these names in every directory and with every extension.
bool is_device_name(std::string_view name) {
  static constexpr std::string_view devices[] = {"con", "prn", "aux", "nul", "conin$", "conout$"};
  std::string stem(name.substr(0, name.find('.')));
  stem.erase(stem.find_last_not_of(' ') + 1);
  for (char& c : stem) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  if (!stem.starts_with("com") && !stem.starts_with("lpt")) return std::ranges::count(devices, stem) > 0;
  const std::string port = stem.substr(3);
  return (port.size() == 1 && port[0] >= '0' && port[0] <= '9') || port == "¹" || port == "²" || port == "³";
}

bool is_ordinary_windows_name(std::string_view name) {
  return name.find_first_of("\\:*?\"<>|") == std::string_view::npos && !name.ends_with('.') && !name.ends_with(' ') &&
         std::ranges::none_of(name, [](char c) { return static_cast<unsigned char>(c) < ' '; }) &&
         !is_device_name(name);
}

}  // namespace

std::string with_slashes(std::string path, PathSyntax syntax) {
  if (syntax == PathSyntax::posix) return path;
  std::ranges::replace(path, '\\', '/');
  if (path.starts_with("//?/UNC/")) path.erase(2, 6);
  else if (path.starts_with("//?/") && path.find(':') == 5) path.erase(0, 4);
  return path;
}

std::size_t root_length(std::string_view path, PathSyntax syntax) {
  if (syntax == PathSyntax::posix) return path.starts_with('/') ? 1 : 0;
  const auto is_separator = [path](std::size_t at) { return path.find_first_of("/\\", at) == at; };
  const auto after_name = [path](std::size_t at) {
    return std::min(path.find_first_of("/\\", at), path.size() - 1) + 1;
  };
  if (is_separator(0)) return is_separator(1) ? after_name(after_name(2)) : 1;
  if (path.find(':') != 1) return 0;
  return is_separator(2) ? 3 : 2;
}

bool stays_inside(std::string_view path, PathSyntax syntax) {
  if (path.empty() || path.starts_with('/') || path.find('\0') != std::string_view::npos) return false;
  return std::ranges::all_of(split_at(path, '/'), [syntax](std::string_view name) {
    return name != ".." && (syntax == PathSyntax::posix || name == "." || is_ordinary_windows_name(name));
  });
}

bool is_below(std::string path, const std::string& directory) {
  if (path.starts_with(directory + "/")) return true;
  const Attempt<FileStatus> wanted = status(directory);
  while (!wanted.error && path.find('/') != std::string::npos) {
    path.erase(path.rfind('/'));
    if (status(path + "/").value.id == wanted.value.id) return true;
  }
  return false;
}

}  // namespace varpulis::os
