#pragma once
#include <cstdint>

#include "base/time.h"

namespace varpulis::ops {

/// What makes a pattern tell something: a row of the epoch, or a deadline.
struct MatchCause {
  static constexpr std::uint32_t no_row = 0xffffffff;
  std::uint32_t index = no_row;
  std::uint32_t position = 0;
  std::int64_t deadline = EventTime::max().ns;
  std::uint32_t list = 0;  // counts the causes
  bool inferred = false;
  // Where it stands among those of other keys, if it is no row.
  std::int64_t due = 0, first = 0;
  bool is_of_key = false;  // the time of one key has reached `due`; `deadline` is that of the row that advanced it

  [[nodiscard]] bool is_row() const { return index != no_row; }
};

}  // namespace varpulis::ops
