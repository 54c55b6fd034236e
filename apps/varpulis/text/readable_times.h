#pragma once
#include "data/batch.h"

namespace varpulis::app {

/// Rows [begin, begin + count) with times and durations as texts: `2026-03-02T09:00:00Z`, `1m5s`. Free where they hold none.
[[nodiscard]] data::Rows with_readable_times(const data::Rows& rows, std::size_t begin, std::size_t count);

}  // namespace varpulis::app
