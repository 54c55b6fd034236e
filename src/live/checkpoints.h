#pragma once
// Snapshots of a running engine, with how far it had read its inputs, in a folder: written aside, synced and renamed; the newest ones are kept, older ones
// removed.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "codec/reader.h"
#include "live/outlets.h"
#include "state/saved_state.h"
#include "state/stored_bytes.h"

namespace varpulis::live {

/// Where a program keeps dead letters, in the folder that has its checkpoints.
inline constexpr std::string_view dead_letters_name = "/dead-letters.jsonl";

class CheckpointDraft;
struct MappedCheckpoint;

struct Checkpoint {
  std::vector<codec::InputPlace> inputs;
  std::string engine;  // what Engine::save() gave
  std::vector<OutputPlace> outputs;  // where those ended that can be taken back
  bool has_ended = false;            // the input had, and what that closed stands before these places
  std::shared_ptr<CheckpointDraft> draft = nullptr;  // in place of `engine`; can be saved once
  std::shared_ptr<const MappedCheckpoint> mapped = nullptr;  // in place of `engine`, in a large one that was read

  /// Of `engine` or `mapped`.
  [[nodiscard]] std::string_view engine_bytes() const;
};

/// Whether this part of a checkpoint file holds the input or output offsets.
[[nodiscard]] bool is_offsets_part(const state::BlobName& name);
/// The stored form of what a checkpoint has beside the state of the engine, and back.
[[nodiscard]] std::string inputs_bytes(const Checkpoint& checkpoint);
[[nodiscard]] std::string outputs_bytes(const Checkpoint& checkpoint);
[[nodiscard]] Result<void> read_places(std::string_view inputs, std::string_view outputs, Checkpoint& checkpoint);
/// The bytes of a checkpoint file, after forget_row_numbers().
[[nodiscard]] Result<std::string> without_row_numbers(std::string_view file, bool keeps_routes);

/// Where the checkpoints of a program are kept.
class CheckpointStore {
 public:
  CheckpointStore() = default;
  CheckpointStore(const CheckpointStore&) = delete;
  CheckpointStore& operator=(const CheckpointStore&) = delete;
  virtual ~CheckpointStore() = default;

  using SaveState = std::function<void(state::SavedStateWriter& to)>;
  static constexpr std::uint64_t requires_full = UINT64_MAX;
  /// Captures the state for a later save(), which reports any error. By default it is copied to `checkpoint.engine`.
  /// `backlog_bytes` is the size of the journal that only a full checkpoint releases, or `requires_full`.
  virtual void stage(Checkpoint& checkpoint, const SaveState& save_state, std::uint64_t backlog_bytes);
  [[nodiscard]] virtual Result<void> save(const Checkpoint& checkpoint) = 0;
  /// Whether the newest checkpoint is known to depend on no other.
  [[nodiscard]] virtual bool is_newest_full() const { return true; }
  /// The newest checkpoint that is whole, if there is one. Damaged ones are passed over and named in `damaged`.
  [[nodiscard]] virtual Result<std::optional<Checkpoint>> latest(std::vector<std::string>& damaged) = 0;
};

class CheckpointFolder final : public CheckpointStore {
 public:
  static constexpr std::size_t kept = 3;
  /// At least one in this many checkpoints is full.
  static constexpr std::uint64_t full_period = 10;
  /// Snapshots lie in `<folder>/<prefix>/checkpoint-<number>`.
  CheckpointFolder(std::string folder, std::string_view prefix);

  void stage(Checkpoint& checkpoint, const SaveState& save_state, std::uint64_t backlog_bytes) override;
  [[nodiscard]] bool is_newest_full() const override;
  /// Writes the next checkpoint, in full unless it was staged. Retains the newest `kept`, the one before the newest full one, and their bases.
  [[nodiscard]] Result<void> save(const Checkpoint& checkpoint) override;
  /// The newest checkpoint that is whole; none in a new folder. Damaged ones are passed over and named in `damaged`. One of another
  /// release is an error.
  [[nodiscard]] Result<std::optional<Checkpoint>> latest(std::vector<std::string>& damaged) override;
  /// The same as the file of a full checkpoint, for a copy. Any thread, while the program saves further ones.
  struct Stored {
    state::BlockSource blocks;
    std::vector<codec::InputPlace> inputs;
  };
  [[nodiscard]] Result<std::optional<Stored>> latest_stored() const;
  [[nodiscard]] const std::string& path() const { return folder_; }
  [[nodiscard]] std::string path(std::uint64_t number) const;
  [[nodiscard]] Result<std::vector<std::uint64_t>> numbers() const;  // ascending
  /// The full checkpoint that this one needs, which may be itself.
  [[nodiscard]] Result<std::uint64_t> base_of(std::uint64_t number) const;
  /// An estimate of the state: the size that the newest checkpoint has in full, or 0.
  [[nodiscard]] std::uint64_t newest_state_bytes() const;

 private:
  [[nodiscard]] Result<void> remove_unneeded() const;
  std::string folder_;
};

}  // namespace varpulis::live
