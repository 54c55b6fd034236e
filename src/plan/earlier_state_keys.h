#pragma once
// How the state keys of this release relate to those that earlier releases stored.
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::plan {

/// Whether earlier releases partitioned this state differently (catalog/carried_key.h).
[[nodiscard]] bool has_inherited_key(std::string_view state_key);
/// The key that earlier releases stored for windows with an inherited key, which can still load that state.
/// None: there is no such window, or the state includes a `.throttle` or `prev`, which restart.
[[nodiscard]] std::optional<std::string> undivided_window_key(std::string_view state_key);
/// A stored key without the items that earlier releases listed for the aggregate of a window in event time.
[[nodiscard]] std::string without_aggregate_items(std::string_view state_key);

}  // namespace varpulis::plan
