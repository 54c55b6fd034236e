#include "live/checkpoints.h"

#include <charconv>
#include <filesystem>

#include "live/checkpoint_draft.h"
#include "live/release_0_1.h"
#include "live/sink_ports.h"
#include "os/mapped_file.h"
#include "state/saved_state.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

/// What a checkpoint has beside the state of the engine.
constexpr std::string_view inputs_part = "input places", outputs_part = "output places";

Result<void> read_saved_places(const state::SavedState& saved, Checkpoint& checkpoint) {
  const state::Blob* const inputs = saved.find({}, inputs_part);
  const state::Blob* const outputs = saved.find({}, outputs_part);
  if (inputs == nullptr || outputs == nullptr)
    return Error(ErrorCode::invalid_data,
                 "the checkpoint is corrupt: it lacks its input or output offsets. Hint: restore a backup that is "
                 "older than this checkpoint, or start with empty state in a new directory");
  if (inputs->name.version > 1 || outputs->name.version > 1)
    return Error(ErrorCode::version_mismatch,
                 "the checkpoint was written by a newer release. Hint: use that release to resume");
  return read_places(inputs->bytes, outputs->bytes, checkpoint);
}

Result<CheckpointFolder::Stored> open_for_copy(const std::string& path) {
  VARPULIS_TRY(const CheckpointFile file, CheckpointFile::open(path));
  Checkpoint places;
  state::BlockSource blocks;
  if (file.increment) {
    VARPULIS_TRY(blocks, file.merged());
    VARPULIS_TRY(const std::string inputs, state::read_increment_note(file.bytes, *file.increment));
    VARPULIS_CHECK(read_places(inputs, outputs_bytes({}), places));
  } else {
    // A mapping needs no descriptor, and a server may have thousands of small states.
    VARPULIS_TRY(const os::MappedFile mapped, os::MappedFile::open(path));
    VARPULIS_TRY(const state::SavedState saved, state::SavedState::open(mapped.bytes()));
    VARPULIS_CHECK(read_saved_places(saved, places));
    blocks = [mapped, next = state::StoredBytes::of(mapped.bytes()).blocks()] { return next(); };
  }
  return CheckpointFolder::Stored{.blocks = std::move(blocks), .inputs = std::move(places.inputs)};
}

/// os::remove_unfinished() spares the drafts of a killed process whose id is in use again, as in a container.
void remove_drafts_before(const std::string& folder, std::uint64_t first_kept) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with(checkpoint_prefix) || !name.ends_with(".new")) continue;
    std::uint64_t number = first_kept;
    std::from_chars(name.data() + checkpoint_prefix.size(), name.data() + name.size(), number);
    if (number < first_kept) std::filesystem::remove(entry, error);
  }
}

}  // namespace

std::string_view Checkpoint::engine_bytes() const { return mapped ? mapped->file.bytes() : engine; }

bool is_offsets_part(const state::BlobName& name) {
  return name.stream.empty() && (name.part == inputs_part || name.part == outputs_part);
}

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

Result<std::string> without_row_numbers(std::string_view file, bool keeps_routes) {
  VARPULIS_TRY(const state::SavedState saved, state::SavedState::open(file));
  Checkpoint places;
  VARPULIS_CHECK(read_saved_places(saved, places));
  forget_row_numbers(places.outputs, keeps_routes);
  const std::string outputs = outputs_bytes(places);
  const state::Blob* const replaced = saved.find({}, outputs_part);
  std::string bytes;
  state::SavedStateWriter to([&bytes](std::string_view more) { bytes += more; });
  for (const state::Blob& blob : saved.blobs()) to.add(blob.name, &blob == replaced ? outputs : blob.bytes);
  to.finish();
  return bytes;
}

void CheckpointStore::stage(Checkpoint& checkpoint, const SaveState& save_state, std::uint64_t /*backlog_bytes*/) {
  state::SavedStateWriter to([&checkpoint](std::string_view more) { checkpoint.engine += more; });
  save_state(to);
  to.finish();
}

CheckpointFolder::CheckpointFolder(std::string folder, std::string_view prefix)
    : folder_(fmt::format("{}/{}", folder, prefix)) {}

std::string CheckpointFolder::path(std::uint64_t number) const {
  return fmt::format("{}/{}{}", folder_, checkpoint_prefix, number);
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
    if (!name.starts_with(checkpoint_prefix)) continue;
    std::uint64_t number = 0;
    const char* const end = name.data() + name.size();
    if (std::from_chars(name.data() + checkpoint_prefix.size(), end, number).ptr == end) found.push_back(number);
  }
  std::ranges::sort(found);
  return found;
}

Result<std::uint64_t> CheckpointFolder::base_of(std::uint64_t number) const {
  VARPULIS_TRY(const CheckpointFile file, CheckpointFile::open(path(number)));
  return file.increment ? file.increment->base_number : number;
}

bool CheckpointFolder::is_newest_full() const {
  const Result<std::vector<std::uint64_t>> existing = numbers();
  if (!existing || existing->empty()) return false;
  const Result<std::uint64_t> base = base_of(existing->back());
  return base && *base == existing->back();
}

std::uint64_t CheckpointFolder::newest_state_bytes() const {
  const Result<std::vector<std::uint64_t>> existing = numbers();
  for (std::size_t i = existing ? existing->size() : 0; i-- > 0;) {
    const Result<CheckpointFile> file = CheckpointFile::open(path((*existing)[i]));
    if (file && !file->increment) return file->bytes.size;
    if (file && state::verify_checksum(file->bytes)) return file->increment->state_bytes;
  }
  return 0;
}

void CheckpointFolder::stage(Checkpoint& checkpoint, const SaveState& save_state, std::uint64_t backlog_bytes) {
  checkpoint.draft = std::make_shared<CheckpointDraft>(*this, backlog_bytes);
  save_state(checkpoint.draft->writer());
}

Result<void> CheckpointFolder::save(const Checkpoint& checkpoint) {
  std::shared_ptr<CheckpointDraft> draft = checkpoint.draft;
  if (!draft) {
    VARPULIS_TRY(const state::SavedState engine, state::SavedState::open(checkpoint.engine_bytes()));
    draft = std::make_shared<CheckpointDraft>(*this, requires_full);
    // What latest() returns still contains its old offsets.
    for (const state::Blob& blob : engine.blobs()) {
      if (!is_offsets_part(blob.name)) draft->writer().add(blob.name, blob.bytes);
    }
  }
  const std::string inputs = inputs_bytes(checkpoint);
  state::SavedStateWriter& to = draft->writer();
  to.add({.stream = {}, .part = std::string(inputs_part), .key = {}, .fingerprint = {}}, inputs);
  to.add({.stream = {}, .part = std::string(outputs_part), .key = {}, .fingerprint = {}}, outputs_bytes(checkpoint));
  VARPULIS_CHECK(draft->commit(inputs));
  // The checkpoint is durable, and the next one retries the removal.
  static_cast<void>(remove_unneeded());
  return {};
}

Result<void> CheckpointFolder::remove_unneeded() const {
  VARPULIS_TRY(const std::vector<std::uint64_t> existing, numbers());
  if (existing.size() <= kept) return {};
  std::vector<std::uint64_t> needed(existing.end() - kept, existing.end());
  remove_drafts_before(folder_, needed.front());
  VARPULIS_TRY(const std::uint64_t newest_full, base_of(existing.back()));
  if (const auto found = std::ranges::lower_bound(existing, newest_full); found != existing.begin())
    needed.push_back(*std::prev(found));
  for (std::size_t i = needed.size(); i-- > 0;) {
    VARPULIS_TRY(const std::uint64_t base, base_of(needed[i]));
    needed.push_back(base);
  }
  std::error_code error;
  for (const std::uint64_t number : existing) {
    if (std::ranges::find(needed, number) == needed.end()) std::filesystem::remove(path(number), error);
  }
  return {};
}

Result<std::optional<Checkpoint>> CheckpointFolder::latest(std::vector<std::string>& damaged) {
  VARPULIS_TRY(const std::vector<std::uint64_t> existing, numbers());
  for (std::size_t i = existing.size(); i-- > 0;) {
    Checkpoint large{.inputs = {}, .engine = {}, .outputs = {}, .mapped = MappedCheckpoint::open(path(existing[i]))};
    if (large.mapped && read_saved_places(large.mapped->parts, large)) return std::optional(std::move(large));
    Result<std::string> read = read_full_checkpoint(path(existing[i]));
    if (!read && read.error().code() == ErrorCode::invalid_data) {
      damaged.push_back(path(existing[i]));
      continue;
    }
    VARPULIS_TRY(std::string text, std::move(read));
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
    Result<Stored> stored = open_for_copy(path(existing[i]));
    if (stored) return std::optional(std::move(*stored));
    const ErrorCode code = stored.error().code();
    if (code != ErrorCode::invalid_data && code != ErrorCode::version_mismatch) return stored.error();
  }
  return std::optional<Stored>();
}

}  // namespace varpulis::live
