// The linker redirects two functions of std::filesystem here; CMakeLists.txt lists their symbols.
#include <filesystem>

#include "os/path.h"

namespace varpulis::os {

/// That of libstdc++ 12 follows junctions, and can loop while a file is open. The count is not reported.
std::uintmax_t wrapped_remove_all(const std::filesystem::path& path, std::error_code& error) __asm__(
    "__wrap__ZNSt10filesystem10remove_allERKNS_7__cxx114pathERSt10error_code");

/// Without POSIX semantics, a second name cannot be removed while the file is open. Callers fall back to copying.
void wrapped_create_hard_link(
    const std::filesystem::path& to, const std::filesystem::path& link,
    std::error_code& error) __asm__("__wrap__ZNSt10filesystem16create_hard_linkERKNS_7__cxx114pathES3_RSt10error_code");

std::uintmax_t wrapped_remove_all(const std::filesystem::path& path, std::error_code& error) {
  error = remove_tree(path.string());
  return 0;
}

void wrapped_create_hard_link(const std::filesystem::path& /*to*/, const std::filesystem::path& /*link*/,
                              std::error_code& error) {
  error = std::make_error_code(std::errc::not_supported);
}

}  // namespace varpulis::os
