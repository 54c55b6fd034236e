#pragma once
#include "live/checkpoint_file.h"
#include "live/checkpoints.h"
#include "state/increment_encoder.h"
#include "state/saved_state.h"

namespace varpulis::live {

/// A checkpoint that is being streamed to a temporary file, as an increment while that pays off. A small one stays in
/// memory until commit(). For one thread at a time.
class CheckpointDraft {
 public:
  /// `folder` must live until commit(). `backlog_bytes`: as in CheckpointStore::stage().
  CheckpointDraft(const CheckpointFolder& folder, std::uint64_t backlog_bytes);
  ~CheckpointDraft();
  CheckpointDraft(const CheckpointDraft&) = delete;
  CheckpointDraft& operator=(const CheckpointDraft&) = delete;

  /// commit() reports its write errors.
  [[nodiscard]] state::SavedStateWriter& writer() { return writer_; }
  /// Finishes the writer, and makes the file the newest checkpoint, durably. An increment also stores `note`.
  [[nodiscard]] Result<void> commit(std::string_view note);

 private:
  class Spool;
  struct Base {
    std::uint64_t number = 0;
    state::StoredBytes bytes;
    state::IncrementEncoder encoder;
  };

  void write(std::string_view bytes);
  [[nodiscard]] Result<void> begin();
  [[nodiscard]] std::optional<Base> usable_base() const;
  [[nodiscard]] Result<void> flush();
  [[nodiscard]] Result<void> convert_to_full();
  [[nodiscard]] Result<void> publish(std::string_view note);

  const CheckpointFolder& folder_;
  const std::uint64_t backlog_bytes_;
  std::uint64_t number_ = 0, state_bytes_ = 0;
  std::string buffer_;
  std::unique_ptr<Spool> spool_;
  std::optional<Base> base_;  // none: the checkpoint is full
  Result<void> status_;
  state::SavedStateWriter writer_;  // last, because its constructor writes
};

}  // namespace varpulis::live
