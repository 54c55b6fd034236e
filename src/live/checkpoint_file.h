#pragma once
#include <memory>

#include "os/file.h"
#include "state/increment.h"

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

/// The full checkpoint that this file contains or describes. Errors: as CheckpointFile::merged().
[[nodiscard]] Result<std::string> read_full_checkpoint(const std::string& path);

}  // namespace varpulis::live
