#pragma once
// Makes a recording survive restarts. The input that a checkpoint covers is appended to a file before the checkpoint
// is saved; journal replay records the rest again.
#include <functional>

#include "live/checkpoints.h"
#include "live/recent_input.h"

namespace varpulis::live {

/// The file in a pipeline's directory.
inline constexpr std::string_view recording_name = "/recording";

/// Forwards to another store. A failure of the recording is reported, and never fails a checkpoint or a start.
class RecordedCheckpoints final : public CheckpointStore {
 public:
  struct Options {
    std::string path;
    std::function<bool(std::uint64_t bytes)> has_space;
    std::function<void(std::string_view)> warn;
  };

  /// Both outlive it.
  RecordedCheckpoints(CheckpointStore& store, RecentInput& input, Options options)
      : store_(store), input_(input), options_(std::move(options)) {}

  void stage(Checkpoint& checkpoint, const SaveState& save_state, std::uint64_t backlog_bytes) override {
    store_.stage(checkpoint, save_state, backlog_bytes);
  }
  [[nodiscard]] bool is_newest_full() const override { return store_.is_newest_full(); }
  [[nodiscard]] Result<void> save(const Checkpoint& checkpoint) override;
  /// The first call also loads the recording.
  [[nodiscard]] Result<std::optional<Checkpoint>> latest(std::vector<std::string>& damaged) override;

 private:
  [[nodiscard]] Result<void> save_recording(std::uint64_t next_entry);
  [[nodiscard]] Result<void> load_recording(std::uint64_t next_entry);
  void discard_file();

  CheckpointStore& store_;
  RecentInput& input_;
  const Options options_;
  std::uint64_t committed_ = 0;  // the last commit of the file; 0: the next save replaces the file
  std::uint64_t file_bytes_ = 0;
  bool is_loaded_ = false, has_warned_ = false;
};

}  // namespace varpulis::live
