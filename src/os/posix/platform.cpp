#include "os/platform.h"

#include <cstdlib>

#include "os/service.h"

namespace varpulis::os {

const Platform platform{.runs_cluster_nodes = true, .renames_busy_directories = true, .needs_address_reuse = true};

std::vector<std::string> start_program(int argc, char** argv) { return {argv, argv + argc}; }

std::optional<std::string> environment_value(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

std::vector<std::string> expand_wildcards(const std::string& argument) { return {argument}; }
void locate_time_zones() {}
std::optional<std::vector<std::string>> system_root_certificates() { return std::nullopt; }
std::string restricting_command(const std::string& path) { return "chmod 600 " + path; }

Result<int> run_as_service(const std::string& /*log*/, const std::function<int()>& /*work*/) {
  return Error(ErrorCode::unsupported,
               "this system has no Windows service manager. Hint: let systemd or launchd run the command directly");
}

}  // namespace varpulis::os
