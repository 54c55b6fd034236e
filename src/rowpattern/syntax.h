#pragma once
// The parts of MATCH_RECOGNIZE that contain no expressions.
#include <cstdint>
#include <vector>

namespace varpulis::rowpattern {

/// The regular expression after PATTERN.
struct Pattern {
  static constexpr std::uint32_t unbounded = UINT32_MAX;
  enum class Kind : std::uint8_t {
    variable,
    sequence,  // without parts: the empty pattern `()`
    alternation,
    permutation,
    repetition,  // of one part
    exclusion,   // of one part
    partition_start,
    partition_end,
  };

  Kind kind = Kind::sequence;
  std::vector<Pattern> parts = {};
  std::uint32_t variable = 0;
  std::uint32_t min = 1, max = 1;  // of a repetition; min <= max
  bool is_reluctant = false;
};

enum class RowsPerMatch : std::uint8_t { one, all_show_empty, all_omit_empty, all_with_unmatched };
enum class Skip : std::uint8_t { past_last_row, to_next_row, to_first, to_last };

}  // namespace varpulis::rowpattern
