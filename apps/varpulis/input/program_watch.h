#pragma once
#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

namespace varpulis::app {

/// Notices that one of a program's files has changed: by time, size and identity, asked a few times a second at most.
class ProgramWatch {
 public:
  explicit ProgramWatch(const std::vector<std::string>& files) { watch(files); }
  /// Looks at these from now on, as they are now.
  void watch(const std::vector<std::string>& files);
  /// True once for each change. A file that is not there for a moment, as editors and deployments do it, is no change.
  [[nodiscard]] bool has_changed();

 private:
  struct Seen {
    std::filesystem::file_time_type time;
    std::uintmax_t size = 0;
    friend bool operator==(const Seen&, const Seen&) = default;
  };
  [[nodiscard]] static bool look_at(const std::string& path, Seen& seen);
  struct File {
    std::string path;
    Seen seen;
  };
  std::vector<File> files_;
  std::chrono::steady_clock::time_point next_;
};

}  // namespace varpulis::app
