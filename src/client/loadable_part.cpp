#include "client/loadable_part.h"

#include <algorithm>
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

struct ClientLibrary {
  std::string_view plugin, name, apt_package, dnf_package;
};
constexpr ClientLibrary client_libraries[] = {
    {"http", "libcurl", "libcurl4", "libcurl"},
    {"kafka", "librdkafka 1.8 or later", "librdkafka1", "librdkafka"},
    {"mysql", "MariaDB Connector/C", "libmariadb3", "mariadb-connector-c"},
    {"nats", "that version of the NATS C client", "libnats-dev", ""},
    {"postgresql", "libpq", "libpq5", "libpq"},
    {"protobuf", "libprotobuf 3.21", "libprotobuf32", "protobuf"},
    {"sqlite", "SQLite", "libsqlite3-0", "sqlite-libs"},
};

/// Empty if the plugin needs no library from the distribution.
std::string client_library_hint(std::string_view plugin) {
  const auto* const library = std::ranges::find(client_libraries, plugin, &ClientLibrary::plugin);
  if (library == std::end(client_libraries)) return {};
  return fmt::format(
      ". Hint: install {} with `apt install {}`{}; if the distribution lacks a suitable version, see \"Plugins\" in "
      "the installation guide",
      library->name, library->apt_package,
      library->dnf_package.empty() ? "" : fmt::format(" or `dnf install {}`", library->dnf_package));
}

}  // namespace

void set_plugin_new_handler(std::new_handler handler) { plugin_new_handler = handler; }

void set_part_folder(std::string folder) { part_folder() = std::move(folder); }

Result<void*> load_part(std::string_view name, const char* symbol) {
  const std::string file = os::DynamicLibrary::file_name(fmt::format("varpulis_{}", name));
  const std::string program = os::executable_directory();
  const std::vector<std::string> folders =
      part_folder().empty() ? std::vector{program, program + "/../lib/varpulis", program + "/../libexec/varpulis"}
                            : std::vector{part_folder()};
  for (const std::string& folder : folders) {
    const std::string path = folder + "/" + file;
    if (!os::exists(path)) continue;
    const Result<os::DynamicLibrary> part = os::DynamicLibrary::load(path);
    if (!part)
      return Error(ErrorCode::unavailable,
                   file + " cannot be loaded: " + part.error().message() + client_library_hint(name));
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
