#pragma once
// Conventions in which Windows differs from Unix.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace varpulis::os {

struct Platform {
  bool runs_cluster_nodes = false;
  bool has_service_manager = false;       // see service.h
  bool renames_busy_directories = false;  // those that contain an open file
  /// A listener needs SO_REUSEADDR while old connections linger. Otherwise that option takes over a port in use.
  bool needs_address_reuse = false;
};
extern const Platform platform;

/// Called first by main(). Prepares the console and returns the arguments in UTF-8, the program's name included.
[[nodiscard]] std::vector<std::string> start_program(int argc, char** argv);
/// In UTF-8. On Windows, HOME and TMPDIR default to the user's directories.
[[nodiscard]] std::optional<std::string> environment_value(const std::string& name);
/// The sorted matches of `*` and `?`, where shells leave that to the program. Without matches: the argument itself.
[[nodiscard]] std::vector<std::string> expand_wildcards(const std::string& argument);

/// Where the system has no IANA time zone data, selects the copy that is shipped with the program.
void locate_time_zones();
/// The certificates, in DER, that the system trusts for TLS servers. None: it keeps them in PEM files.
[[nodiscard]] std::optional<std::vector<std::string>> system_root_certificates();
/// For hints: the shell command that makes a file private.
[[nodiscard]] std::string restricting_command(const std::string& path);

}  // namespace varpulis::os
