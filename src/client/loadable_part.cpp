#include "client/loadable_part.h"

#include <cstdint>
#include <vector>

#include "os/dynamic_library.h"
#include "os/file_system.h"
#include "os/process.h"

namespace varpulis::client {
namespace {

std::string& part_folder() {
  static std::string folder;
  return folder;
}

/// Client libraries leave threads running at exit, where OpenSSL's exit handler would free the locks that they use.
void disable_openssl_exit_handler(os::DynamicLibrary scope) {
  constexpr std::uint64_t no_atexit =
      0x80000;  // OPENSSL_INIT_NO_ATEXIT; the demonstration is built without OpenSSL's headers
  using Initialize = int (*)(std::uint64_t options, const void* settings);
  if (void* const initialize = scope.find("OPENSSL_init_crypto"))
    reinterpret_cast<Initialize>(initialize)(no_atexit, nullptr);
}

std::new_handler plugin_new_handler = nullptr;

void install_new_handler(os::DynamicLibrary plugin) {
  if (plugin_new_handler == nullptr) return;
  using SetHandler = std::new_handler (*)(std::new_handler);
  if (void* const set_handler = plugin.find("_ZSt15set_new_handlerPFvvE"))  // std::set_new_handler
    reinterpret_cast<SetHandler>(set_handler)(plugin_new_handler);
}

}  // namespace

void set_plugin_new_handler(std::new_handler handler) { plugin_new_handler = handler; }

void set_part_folder(std::string folder) { part_folder() = std::move(folder); }

Result<void*> load_part(std::string_view name, const char* symbol) {
  const std::string file = os::DynamicLibrary::file_name(fmt::format("varpulis_{}", name));
  const std::string program = os::executable_directory();
  const std::vector<std::string> folders = part_folder().empty() ? std::vector{program, program + "/../lib/varpulis"} : std::vector{part_folder()};
  for (const std::string& folder : folders) {
    const std::string path = folder + "/" + file;
    if (!os::exists(path)) continue;
    const Result<os::DynamicLibrary> part = os::DynamicLibrary::load(path);
    if (!part) return Error(ErrorCode::unavailable, file + " cannot be loaded: " + part.error().message());
    install_new_handler(*part);
    // The part uses the system's OpenSSL, unless the executable exports its own.
    for (const os::DynamicLibrary scope : {*part, os::DynamicLibrary()}) disable_openssl_exit_handler(scope);
    void* const entry = part->find(symbol);
    if (entry == nullptr)
      return Error(ErrorCode::version_mismatch,
                   fmt::format("plugin {} belongs to another release; install the plugins that "
                               "were shipped with this executable",
                               path));
    return entry;
  }
  return Error(ErrorCode::not_found, fmt::format("plugin {} is not installed", file));
}

}  // namespace varpulis::client
