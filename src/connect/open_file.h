#pragma once
#include <string>
#include <system_error>

namespace varpulis::connect {

/// Explains an error of os::File::open().
[[nodiscard]] inline std::string why_not_open(std::error_code error, bool follows_links) {
  if (follows_links || error != std::errc::too_many_symbolic_link_levels) return error.message();
  return "the path is a symbolic link, which pipelines on a server do not follow; replace the link with the file";
}

}  // namespace varpulis::connect
