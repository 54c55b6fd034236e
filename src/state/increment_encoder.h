#pragma once
#include "state/stored_bytes.h"

namespace varpulis::state {

/// Finds the edits (state/increment.h) that turn a base into a new state, which arrives in blocks.
///
/// Long matches, found at the cursor or through an index of the base, align the two. The gaps between them are compared
/// byte by byte. Short matches never move the cursor, because any two records of a table have some bytes in common.
class IncrementEncoder {
 public:
  /// Reads the base once. The index takes a tenth of its size, and at most 24 MiB. Errors: as verify_checksum().
  [[nodiscard]] static Result<IncrementEncoder> open(const StoredBytes& base);

  /// The edits for the next bytes of the state. Matches do not span blocks, so these should be large.
  [[nodiscard]] Result<std::string> encode(std::string_view block);
  [[nodiscard]] std::uint64_t base_checksum() const { return base_checksum_; }

 private:
  struct Match {
    std::size_t begin = 0, size = 0;  // in the new bytes
    std::uint64_t source = 0;         // in the base
  };

  explicit IncrementEncoder(const StoredBytes& base);
  void index(std::string_view block);
  [[nodiscard]] std::size_t home_of(std::uint64_t hash) const;
  /// The entry with the tag of this hash, or else an empty one. Null: there is neither.
  [[nodiscard]] std::uint32_t* entry_for(std::uint64_t hash);
  [[nodiscard]] std::size_t common_prefix(std::string_view bytes, std::uint64_t source);
  [[nodiscard]] Match look_up(std::string_view bytes, std::size_t at);
  /// An empty match at the end if there is none.
  [[nodiscard]] Match next_long_match(std::string_view bytes);
  /// Returns the end of the gap, which becomes the literal of the next edit.
  [[nodiscard]] std::string_view encode_gap(std::string_view gap, std::string& edits);

  PagedBytes base_;
  std::uint64_t base_checksum_ = 0;
  std::size_t stride_;                  // between the samples of the base
  std::vector<std::uint32_t> entries_;  // a hash table of samples
  std::uint32_t samples_ = 0;
  std::uint64_t cursor_ = 0;
  std::uint64_t progress_ = 0, lookups_ = 0;  // the first one rations the second
};

}  // namespace varpulis::state
