#include "apps/varpulis/input/program_watch.h"

#include "os/file_system.h"

namespace varpulis::app {
namespace {

constexpr std::chrono::milliseconds interval{200};

}  // namespace

bool ProgramWatch::look_at(const std::string& path, Seen& seen) {
  const os::FileStatus file = os::status(path).value;  // on Windows, std::filesystem has only whole seconds
  if (!file.is_regular) return false;
  seen = {.time = std::filesystem::file_time_type(std::chrono::nanoseconds(file.modified)), .size = file.size};
  return true;
}

void ProgramWatch::watch(const std::vector<std::string>& files) {
  files_.clear();
  for (const std::string& path : files) {
    files_.push_back({.path = path, .seen = {}});
    static_cast<void>(look_at(path, files_.back().seen));
  }
  next_ = std::chrono::steady_clock::now() + interval;
}

bool ProgramWatch::has_changed() {
  const auto now = std::chrono::steady_clock::now();
  if (now < next_) return false;
  next_ = now + interval;
  bool has_changed = false;
  for (File& file : files_) {
    Seen seen = file.seen;
    if (!look_at(file.path, seen) || seen == file.seen) continue;
    file.seen = seen;
    has_changed = true;
  }
  return has_changed;
}

}  // namespace varpulis::app
