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
#include "os/mapped_file.h"

namespace varpulis::live {

/// Where a program keeps dead letters, in the folder that has its checkpoints.
inline constexpr std::string_view dead_letters_name = "/dead-letters.jsonl";

struct Checkpoint {
  std::vector<codec::InputPlace> inputs;
  std::string engine;  // what Engine::save() gave
  std::vector<OutputPlace> outputs;  // where those ended that can be taken back
  bool has_ended = false;            // the input had, and what that closed stands before these places
};

/// The stored form of what a checkpoint has beside the state of the engine, and back.
[[nodiscard]] std::string inputs_bytes(const Checkpoint& checkpoint);
[[nodiscard]] std::string outputs_bytes(const Checkpoint& checkpoint);
[[nodiscard]] Result<void> read_places(std::string_view inputs, std::string_view outputs, Checkpoint& checkpoint);
/// The bytes of a checkpoint file, after forget_row_numbers().
[[nodiscard]] Result<std::string> without_row_numbers(std::string_view file);

/// Where the checkpoints of a program are kept.
class CheckpointStore {
 public:
  CheckpointStore() = default;
  CheckpointStore(const CheckpointStore&) = delete;
  CheckpointStore& operator=(const CheckpointStore&) = delete;
  virtual ~CheckpointStore() = default;
  [[nodiscard]] virtual Result<void> save(const Checkpoint& checkpoint) = 0;
  /// The newest checkpoint that is whole, if there is one. Damaged ones are passed over and named in `damaged`.
  [[nodiscard]] virtual Result<std::optional<Checkpoint>> latest(std::vector<std::string>& damaged) = 0;
};

class CheckpointFolder final : public CheckpointStore {
 public:
  static constexpr std::size_t kept = 3;
  /// Snapshots lie in `<folder>/<prefix>/checkpoint-<number>`.
  CheckpointFolder(std::string folder, std::string_view prefix);

  /// Writes the next checkpoint and removes all but the newest `kept`.
  [[nodiscard]] Result<void> save(const Checkpoint& checkpoint) override;
  /// The newest checkpoint that is whole; none in a new folder. Damaged ones are passed over and named in `damaged`. One of another
  /// release is an error.
  [[nodiscard]] Result<std::optional<Checkpoint>> latest(std::vector<std::string>& damaged) override;
  /// The same as it lies on the disk, for a copy. Any thread, while the program saves further ones.
  struct Stored {
    os::MappedFile file;
    std::vector<codec::InputPlace> inputs;
  };
  [[nodiscard]] Result<std::optional<Stored>> latest_stored() const;
  [[nodiscard]] const std::string& path() const { return folder_; }
  [[nodiscard]] std::string path(std::uint64_t number) const;

 private:
  [[nodiscard]] Result<std::vector<std::uint64_t>> numbers() const;  // ascending
  std::string folder_;
};

}  // namespace varpulis::live
