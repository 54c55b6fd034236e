#include "live/checkpoints.h"

#include <charconv>
#include <filesystem>

#include "live/release_0_1.h"
#include "live/sink_ports.h"
#include "os/text_file.h"
#include "state/saved_state.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

constexpr std::string_view name_prefix = "checkpoint-";
/// What a checkpoint has beside the state of the engine.
constexpr std::string_view inputs_part = "input places", outputs_part = "output places";

Result<void> read_saved_places(const state::SavedState& saved, Checkpoint& checkpoint) {
  const state::Blob* const inputs = saved.find({}, inputs_part);
  const state::Blob* const outputs = saved.find({}, outputs_part);
  if (inputs == nullptr || outputs == nullptr)
    return Error(
        ErrorCode::invalid_data,
        "the checkpoint lacks its input or output offsets. Hint: restore the state from a backup, or use a new "
        "directory");
  if (inputs->name.version > 1 || outputs->name.version > 1)
    return Error(ErrorCode::version_mismatch,
                 "the checkpoint was written by a newer release. Hint: use that release to resume");
  return read_places(inputs->bytes, outputs->bytes, checkpoint);
}

}  // namespace

std::string inputs_bytes(const Checkpoint& checkpoint) {
  state::SnapshotWriter to;
  to.put(std::uint64_t{checkpoint.inputs.size()});
  for (const codec::InputPlace& place : checkpoint.inputs) {
    to.put(place.front);
    to.put(place.events);
    to.put(place.bytes);
    to.put(place.verdict);
  }
  return to.take();
}

std::string outputs_bytes(const Checkpoint& checkpoint) {
  state::SnapshotWriter to;
  to.put(checkpoint.has_ended);
  to.put(std::uint64_t{checkpoint.outputs.size()});
  for (const OutputPlace& place : checkpoint.outputs) {
    to.put(place.sink);
    to.put(place.text);
  }
  return to.take();
}

Result<void> read_places(std::string_view inputs, std::string_view outputs, Checkpoint& checkpoint) {
  std::uint64_t count = 0;
  state::SnapshotReader from(inputs);
  VARPULIS_CHECK(from.get(count));
  for (; count > 0; --count) {
    codec::InputPlace& place = checkpoint.inputs.emplace_back();
    VARPULIS_CHECK(from.get(place.front));
    VARPULIS_CHECK(from.get(place.events));
    VARPULIS_CHECK(from.get(place.bytes));
    VARPULIS_CHECK(from.get(place.verdict));
  }
  from = state::SnapshotReader(outputs);
  VARPULIS_CHECK(from.get(checkpoint.has_ended));
  VARPULIS_CHECK(from.get(count));
  for (; count > 0; --count) {
    OutputPlace& place = checkpoint.outputs.emplace_back();
    VARPULIS_CHECK(from.get(place.sink));
    VARPULIS_CHECK(from.get(place.text));
  }
  return {};
}

Result<std::string> without_row_numbers(std::string_view file) {
  VARPULIS_TRY(const state::SavedState saved, state::SavedState::open(file));
  Checkpoint places;
  VARPULIS_CHECK(read_saved_places(saved, places));
  forget_row_numbers(places.outputs);
  const std::string outputs = outputs_bytes(places);
  const state::Blob* const replaced = saved.find({}, outputs_part);
  std::string bytes;
  state::SavedStateWriter to([&bytes](std::string_view more) { bytes += more; });
  for (const state::Blob& blob : saved.blobs()) to.add(blob.name, &blob == replaced ? outputs : blob.bytes);
  to.finish();
  return bytes;
}

CheckpointFolder::CheckpointFolder(std::string folder, std::string_view prefix)
    : folder_(fmt::format("{}/{}", folder, prefix)) {}

std::string CheckpointFolder::path(std::uint64_t number) const {
  return fmt::format("{}/{}{}", folder_, name_prefix, number);
}

Result<std::vector<std::uint64_t>> CheckpointFolder::numbers() const {
  std::vector<std::uint64_t> found;
  std::error_code error;
  if (!std::filesystem::exists(folder_, error)) return found;
  std::filesystem::directory_iterator entries(folder_, error);
  if (error)
    return Error(ErrorCode::io,
                 fmt::format("cannot read {}: {}. Hint: check that it is a directory that this user can read", folder_,
                             error.message()));
  for (const auto& entry : entries) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with(name_prefix)) continue;
    std::uint64_t number = 0;
    const char* const end = name.data() + name.size();
    if (std::from_chars(name.data() + name_prefix.size(), end, number).ptr == end) found.push_back(number);
  }
  std::ranges::sort(found);
  return found;
}

Result<void> CheckpointFolder::save(const Checkpoint& checkpoint) {
  std::error_code error;
  std::filesystem::create_directories(folder_, error);
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot create {}: {}. Hint: a directory is required for the checkpoints, "
                                            "and it must be writable; choose another path",
                                            folder_, error.message()));
  os::remove_unfinished(folder_);
  VARPULIS_TRY(std::vector<std::uint64_t> existing, numbers());
  const std::uint64_t number = existing.empty() ? 1 : existing.back() + 1;
  VARPULIS_TRY(const state::SavedState engine, state::SavedState::open(checkpoint.engine));
  VARPULIS_CHECK(os::write_file(path(number), [&](const auto& write) {
    state::SavedStateWriter to(write);
    to.add({.stream = {}, .part = std::string(inputs_part), .key = {}, .fingerprint = {}}, inputs_bytes(checkpoint));
    to.add({.stream = {}, .part = std::string(outputs_part), .key = {}, .fingerprint = {}}, outputs_bytes(checkpoint));
    to.add(engine);
    to.finish();
  }));
  existing.push_back(number);
  for (std::size_t i = 0; i + kept < existing.size(); ++i) std::filesystem::remove(path(existing[i]), error);
  return {};
}

Result<std::optional<Checkpoint>> CheckpointFolder::latest(std::vector<std::string>& damaged) {
  VARPULIS_TRY(const std::vector<std::uint64_t> existing, numbers());
  for (std::size_t i = existing.size(); i-- > 0;) {
    VARPULIS_TRY(std::string text, os::read_file(path(existing[i])));
    if (is_of_release_0_1(text)) {
      if (std::optional<Checkpoint> checkpoint = checkpoint_of_release_0_1(text)) return checkpoint;
      damaged.push_back(path(existing[i]));
      continue;
    }
    const Result<state::SavedState> saved = state::SavedState::open(text);
    if (!saved && saved.error().code() == ErrorCode::version_mismatch) {
      return Error(saved.error().code(), fmt::format("checkpoint {} was written by a newer release. Hint: use that "
                                                     "release to resume, or start with empty state in "
                                                     "another directory",
                                                     path(existing[i])));
    }
    Checkpoint checkpoint;
    if (!saved || !read_saved_places(*saved, checkpoint)) {
      damaged.push_back(path(existing[i]));
      continue;
    }
    checkpoint.engine = std::move(text);
    return std::optional(std::move(checkpoint));
  }
  return std::optional<Checkpoint>();
}

Result<std::optional<CheckpointFolder::Stored>> CheckpointFolder::latest_stored() const {
  VARPULIS_TRY(const std::vector<std::uint64_t> existing, numbers());
  for (std::size_t i = existing.size(); i-- > 0;) {
    VARPULIS_TRY(os::MappedFile file, os::MappedFile::open(path(existing[i])));
    const Result<state::SavedState> saved = state::SavedState::open(file.bytes());
    if (Checkpoint checkpoint; saved && read_saved_places(*saved, checkpoint))
      return std::optional(Stored{.file = std::move(file), .inputs = std::move(checkpoint.inputs)});
  }
  return std::optional<Stored>();
}

}  // namespace varpulis::live
