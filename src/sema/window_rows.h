#pragma once
#include <algorithm>
#include <array>
#include <span>

#include "vpl/ast.h"

namespace varpulis::sema {

/// Whether an operator behind these gets the rows of each window in an order: then `.limit` and `.first` take the first of each window.
[[nodiscard]] inline bool gives_ordered_windows(std::span<const vpl::Call* const> before) {
  static constexpr std::array<std::string_view, 6> makers{"aggregate", "collect", "process", "map", "forecast", "trend_aggregate"};
  if (before.empty() || before.back()->name.text != "order_by") return false;
  for (std::size_t i = before.size(); i-- > 0;) {
    if (before[i]->name.text == "window") return true;
    if (std::ranges::find(makers, before[i]->name.text) != makers.end()) return false;
  }
  return false;
}

/// Whether the call configures its stream, wherever it is written, and so is no step of the pipeline.
[[nodiscard]] inline bool is_stream_setting(const vpl::Call& call) {
  const std::string& name = call.name.text;
  return name == "watermark" || name == "allowed_lateness" || name == "context" || name == "concurrent";
}

/// The window whose results of all keys a `.top` after these operators ranks: `.partition_by(k) .window(...) .aggregate(...)`. Null: it ranks the current list.
[[nodiscard]] inline const vpl::Call* window_ranked_across_keys(std::span<const vpl::Call* const> before) {
  const vpl::Call* window = nullptr;
  bool is_aggregated = false;
  for (std::size_t i = before.size(); i-- > 0;) {
    const std::string& name = before[i]->name.text;
    if (window != nullptr) {
      if (name == "partition_by") return window;
    } else if (name == "aggregate") {
      is_aggregated = true;
    } else if (name == "window" && is_aggregated) {
      window = before[i];
    } else if (name == "window" || (!is_aggregated && (name == "process" || name == "collect"))) {
      return nullptr;
    }
  }
  return nullptr;
}

}  // namespace varpulis::sema
