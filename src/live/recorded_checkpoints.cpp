#include "live/recorded_checkpoints.h"

#include <filesystem>

#include "live/intake.h"
#include "live/recording_file.h"
#include "os/file_system.h"
#include "os/text_file.h"

namespace varpulis::live {
namespace {

/// The first journal entry that InputJournal::recover() records after a start from this checkpoint.
std::uint64_t first_rerecorded_entry(const Checkpoint& checkpoint) {
  const JournalRecord next = known_places(checkpoint.inputs).next.value_or(JournalRecord());
  return next.left > 0 ? next.entry : next.entry + 1;
}

Result<void> extend_recording(const std::string& path, const os::TextPieces& pieces) {
  os::Attempt<os::File> file = os::File::open(path, {.access = os::Access::write, .appends = true});
  pieces([&file](std::string_view piece) {
    if (!file.error) file.error = file.value.write(piece);
  });
  if (!file.error) file.error = file.value.sync_data();
  if (file.error) return os::file_error("write", path, file.error);
  return {};
}

}  // namespace

Result<void> RecordedCheckpoints::save(const Checkpoint& checkpoint) {
  const Result<void> saved = save_recording(first_rerecorded_entry(checkpoint));
  if (!saved) discard_file();
  if (!saved && !has_warned_)
    options_.warn(
        fmt::format("the recording was not saved, and will not survive a restart: {}. Hint: check the free "
                    "space and permissions of --state-dir; each checkpoint retries",
                    saved.error().message()));
  has_warned_ = !saved;
  return store_.save(checkpoint);
}

Result<void> RecordedCheckpoints::save_recording(std::uint64_t next_entry) {
  if (next_entry == committed_) return {};
  const RecentInput::Snapshot recorded = input_.snapshot();
  if (recorded.entries.empty()) {
    discard_file();
    return {};
  }
  std::uint64_t all_bytes = 0, new_bytes = 0;
  for (const journal::Entry& entry : recorded.entries) {
    all_bytes += entry.bytes.size();
    if (entry.number >= committed_) new_bytes += entry.bytes.size();
  }
  // Appending would leave a gap if unsaved entries have already been evicted from memory.
  const bool appends = recorded.entries.front().number < committed_ && committed_ < next_entry &&
                       file_bytes_ + new_bytes <= 2 * all_bytes + RecentInput::block_bytes;
  if (!options_.has_space(appends ? new_bytes : all_bytes))
    return Error(ErrorCode::limit_exceeded, "disk space is low");
  const os::TextPieces pieces = [&](const std::function<void(std::string_view)>& write) {
    std::string buffer(appends ? "" : recording_header);
    for (const journal::Entry& entry : recorded.entries) {
      if (entry.number < next_entry && (!appends || entry.number >= committed_)) append_recording_entry(buffer, entry);
      if (buffer.size() >= RecentInput::block_bytes) write(std::exchange(buffer, {}));
    }
    append_recording_commit(buffer, next_entry);
    write(buffer);
  };
  VARPULIS_CHECK(appends ? extend_recording(options_.path, pieces)
                         : os::write_file(options_.path, pieces, os::Visibility::owner_only));
  committed_ = next_entry;
  file_bytes_ = os::status(options_.path).value.size;
  return {};
}

Result<std::optional<Checkpoint>> RecordedCheckpoints::latest(std::vector<std::string>& damaged) {
  Result<std::optional<Checkpoint>> found = store_.latest(damaged);
  if (!found || std::exchange(is_loaded_, true) || !*found) return found;
  if (const Result<void> loaded = load_recording(first_rerecorded_entry(**found)); !loaded) {
    discard_file();
    options_.warn(
        fmt::format("discarded the saved recording: {}. Hint: no action is needed; recording restarts at the "
                    "last checkpoint, and the pipeline's state is not affected",
                    loaded.error().message()));
  }
  return found;
}

Result<void> RecordedCheckpoints::load_recording(std::uint64_t next_entry) {
  os::remove_unfinished(std::filesystem::path(options_.path).parent_path().string());
  if (!os::exists(options_.path)) return {};
  VARPULIS_TRY(const std::string file, os::read_file(options_.path));
  const CommittedRecording stored = parse_recording(file);
  // A recording with a gap would blame a rule for events that it did receive.
  if (stored.next_entry < next_entry)
    return Error(ErrorCode::invalid_data, stored.size == file.size() ? "it is older than the checkpoint"
                                                                     : "the file is corrupt or has an unknown format");
  for (const journal::Entry& entry : stored.entries) {
    if (entry.number < next_entry) VARPULIS_CHECK(input_.append_copy(entry));
  }
  if (stored.next_entry == next_entry && stored.size == file.size()) committed_ = next_entry;
  file_bytes_ = file.size();
  return {};
}

void RecordedCheckpoints::discard_file() {
  // If the file remains, the next load rejects it as older than the checkpoint.
  std::ignore = os::remove_file(options_.path);
  committed_ = 0;
}

}  // namespace varpulis::live
