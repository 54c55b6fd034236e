#pragma once
#include <memory>

#include "os/file.h"
#include "os/mapped_file.h"
#include "state/increment.h"
#include "state/saved_state.h"

namespace varpulis::live {

inline constexpr std::string_view checkpoint_prefix = "checkpoint-";

/// The first `size` bytes of an open file. `path` is for messages.
[[nodiscard]] state::StoredBytes bytes_of_file(std::shared_ptr<const os::File> file, std::uint64_t size,
                                               std::string path);

/// An open checkpoint file, full or incremental. The base of an increment is in the same directory.
struct CheckpointFile {
  std::string path;
  state::StoredBytes bytes;
  std::optional<state::IncrementTrailer> increment;

  /// Reads only the header and the trailer.
  [[nodiscard]] static Result<CheckpointFile> open(const std::string& path);
  /// Of an increment: the equivalent full checkpoint. Errors: `invalid_data`, also for a missing or corrupt base.
  [[nodiscard]] Result<state::BlockSource> merged() const;
};

/// A large full checkpoint that was verified, and that needs no copy in memory. Read it within MappedFile::scan().
struct MappedCheckpoint {
  os::MappedFile file;
  state::SavedState parts;

  /// An increment is merged into a temporary file beside it. Null: use read_full_checkpoint(), which also reports any
  /// error. That is so for a small, old or corrupt checkpoint, and for an increment on a full or read-only disk.
  [[nodiscard]] static std::shared_ptr<const MappedCheckpoint> open(const std::string& path);
};

/// The full checkpoint that this file contains or describes. Errors: as CheckpointFile::merged().
[[nodiscard]] Result<std::string> read_full_checkpoint(const std::string& path);

}  // namespace varpulis::live
