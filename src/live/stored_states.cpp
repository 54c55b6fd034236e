#include "live/stored_states.h"

#include <charconv>
#include <filesystem>

#include "live/checkpoint_file.h"
#include "live/checkpoints.h"
#include "live/release_0_1.h"
#include "os/path.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

namespace fs = std::filesystem;

Result<StoredState> read(const std::string& path) {
  Result<std::string> whole = read_full_checkpoint(path);
  if (!whole && whole.error().code() == ErrorCode::invalid_data)
    return std::move(whole).error().during("reading " + path);
  VARPULIS_TRY(const std::string bytes, std::move(whole));
  StoredState stored{.folder = fs::path(path).parent_path().string(), .path = path, .bytes = bytes.size()};
  if (is_of_release_0_1(bytes)) {
    stored.is_of_release_0_1 = true;
    return stored;
  }
  Result<state::SavedState> saved = state::SavedState::open(bytes);
  if (!saved) return std::move(saved).error().during("reading " + path);
  for (const state::Blob& blob : saved->blobs()) stored.parts.push_back({.name = blob.name, .bytes = blob.bytes.size()});
  std::ranges::stable_partition(stored.parts, [](const auto& part) { return is_offsets_part(part.name); });
  if (const state::Blob* const program = saved->find({}, "program")) {
    state::SnapshotReader from(program->bytes, program->name.version);
    VARPULIS_CHECK(from.get(stored.position));
  }
  return stored;
}

}  // namespace

std::string newest_checkpoint(const std::string& folder) {
  static constexpr std::string_view prefix = "checkpoint-";
  std::error_code error;
  std::uint64_t highest = 0;
  std::string path;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, error)) {
    const std::string name = entry.path().filename().string();
    std::uint64_t number = 0;
    const char* const end = name.data() + name.size();
    if (!name.starts_with(prefix) || std::from_chars(name.data() + prefix.size(), end, number).ptr != end || number < highest) continue;
    highest = number;
    path = os::with_slashes(entry.path().string());
  }
  return path;
}

Result<std::vector<StoredState>> stored_states(const std::string& path) {
  std::vector<std::string> files;
  std::error_code error;
  if (!fs::is_directory(path, error)) {
    files.push_back(path);
  } else if (std::string own = newest_checkpoint(path); !own.empty()) {
    files.push_back(std::move(own));
  } else {
    for (const fs::directory_entry& entry : fs::directory_iterator(path, error)) {
      if (std::string newest = entry.is_directory() ? newest_checkpoint(entry.path().string()) : std::string(); !newest.empty()) files.push_back(std::move(newest));
    }
    std::ranges::sort(files);
  }
  if (files.empty())
    return Error(ErrorCode::not_found,
                 fmt::format("no checkpoint found in {}. Hint: create one with `run --checkpoint-dir {}`", path, path));
  std::vector<StoredState> states;
  for (const std::string& file : files) {
    VARPULIS_TRY(states.emplace_back(), read(file));
  }
  return states;
}

}  // namespace varpulis::live
