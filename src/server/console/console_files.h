#pragma once
// The files of the console, as a browser asks for them.
#include <map>
#include <string>
#include <string_view>

#include "base/mutex.h"
#include "base/result.h"
#include "net/http_server.h"

namespace varpulis::server {

/// The archive that the build has put into the program (console.cmake); empty: none. For each file it has a line with
/// its path, a line with a number, and so many bytes of gzip.
[[nodiscard]] std::string_view built_in_console();

/// Filled before the first request; then for any thread.
class ConsoleFiles {
 public:
  static constexpr std::uint64_t folder_bytes_max = std::uint64_t{64} << 20U;

  /// The bytes of the files are not touched, and outlive this.
  [[nodiscard]] Result<void> read_archive(std::string_view archive);
  /// All files below it, as they are now. Errors: it has no index.html, is too large, or cannot be read.
  [[nodiscard]] Result<void> read_folder(const std::string& folder);

  [[nodiscard]] bool is_empty() const { return files_.empty(); }
  /// `path` is what follows `/console/`. One that names no file is a page of the console, unless it is below
  /// `assets/`. Errors: there is no such file.
  [[nodiscard]] Result<net::HttpAnswer> answer(std::string_view path, bool takes_gzip);

 private:
  struct File {
    std::string_view gzip = {};  // in the archive, or in `own_gzip`
    std::string own_gzip = {};
    std::string plain = {};  // under the mutex; empty until a client needs it
  };
  [[nodiscard]] Result<std::string> plain_of(File& file);

  std::map<std::string, File, std::less<>> files_;
  Mutex mutex_;
};

}  // namespace varpulis::server
