#include "apps/varpulis/input/program_watch.h"

namespace varpulis::app {
namespace {

constexpr std::chrono::milliseconds interval{200};

}  // namespace

bool ProgramWatch::look_at(const std::string& path, Seen& seen) {
  std::error_code no_time, no_size;
  const Seen now{.time = std::filesystem::last_write_time(path, no_time), .size = std::filesystem::file_size(path, no_size)};
  if (no_time || no_size) return false;
  seen = now;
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
