#pragma once
// `.varpulis.toml`: which server the commands of a folder, and of all below it, talk to.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/secret.h"

namespace varpulis::app {

inline constexpr std::string_view remote_file_name = ".varpulis.toml";

struct RemoteFile {
  std::string url = {};  // of [remote], as are the next two
  Secret key = {};
  std::string pins = {};
  std::string program = {};        // of [deploy]: the name under which programs are deployed
  std::string path = {};

  /// Other sections are left to others. Errors: no TOML, or an unknown member of these two.
  [[nodiscard]] static Result<RemoteFile> parse(std::string_view text);
  [[nodiscard]] std::string text() const;
};

/// The nearest file, in `folder` or above it. `notes` get a sentence about each that is passed over, as it belongs to another user, or holds a key that
/// others can read.
[[nodiscard]] Result<std::optional<RemoteFile>> find_remote_file(const std::string& folder, std::vector<std::string>& notes);
/// Makes a new file that only its owner may read. Errors: it is there already.
[[nodiscard]] Result<void> write_remote_file(const std::string& path, const RemoteFile& file);

}  // namespace varpulis::app
