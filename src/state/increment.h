#pragma once
// An increment describes a saved state as edits to an earlier one, its base (docs/adr/0045-incremental-checkpoints.md).
//
//   increment_magic, edits, a note, IncrementTrailer, the XXH3 hash of everything before (8 bytes), "VARPULIS"
//   edit: literal size, literal bytes, copy size, jump
//
// The numbers of an edit are LEB128. A cursor in the base advances with each literal or copied byte. The jump, in
// zigzag encoding, is added to it before the copy.
#include <optional>

#include "state/stored_bytes.h"

namespace varpulis::state {

/// Releases without increments report this header as that of a newer release.
inline constexpr std::string_view increment_magic = "varpulis checkpoint increment 1\n";
/// A merged state is at most this many times as large as its base, which bounds the memory of readers.
inline constexpr std::uint64_t increment_growth_max = 2;

struct IncrementTrailer {
  std::uint64_t edits_end = 0;    // the offset of the note
  std::uint64_t state_bytes = 0;  // the size of the merged state
  std::uint64_t base_number = 0;  // by which its store finds the base
  std::uint64_t base_checksum = 0;
};

/// Reads a whole saved state or increment, and returns its checksum. `visit` sees the blocks before the checksum.
/// Errors: `invalid_data` if the checksum does not match.
[[nodiscard]] Result<std::uint64_t> verify_checksum(const StoredBytes& file,
                                                    const std::function<void(std::string_view)>& visit = nullptr);

void append_edit(std::string& to, std::string_view literal, std::uint64_t copy_bytes, std::int64_t jump);
/// The bytes that complete an increment whose header and edits are `written`. Sets `edits_end` itself.
[[nodiscard]] Result<std::string> increment_ending(const StoredBytes& written, std::string_view note,
                                                   IncrementTrailer trailer);

/// None: the file is not an increment. Does not verify the checksum.
[[nodiscard]] Result<std::optional<IncrementTrailer>> read_increment_trailer(const StoredBytes& file);
[[nodiscard]] Result<std::string> read_increment_note(const StoredBytes& file, const IncrementTrailer& trailer);

/// The `state_bytes` bytes that result from `written`, which consists of the header and edits only.
[[nodiscard]] BlockSource apply_edits(StoredBytes written, StoredBytes base, std::uint64_t state_bytes);
/// The merged state. Errors: `invalid_data` if either file is corrupt, or if they do not belong together.
[[nodiscard]] Result<BlockSource> merge_increment(StoredBytes increment, StoredBytes base);

}  // namespace varpulis::state
