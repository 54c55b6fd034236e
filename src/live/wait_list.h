#pragma once
// The splits that the merge waits for. Each change is journaled as a complete list, so the merged order depends on the
// journal alone, and a journal without lists replays in arrival order.
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace varpulis::live {

/// The connector name of a batch without messages whose offset is an encoded list.
inline constexpr std::string_view wait_list_connector = "(merge)";

struct SplitKey {
  std::string connector, split;
  friend auto operator<=>(const SplitKey&, const SplitKey&) = default;
};

/// How far all independent tasks that feed a pipeline have come.
struct Horizon {
  std::int64_t limit = INT64_MAX;  // later events wait
  std::int64_t time = INT64_MIN;   // the stream time of the routed types; at most `limit`
  bool is_idle = true;             // all tasks are, so the idle clock may run up to `limit`
};

struct WaitList {
  /// Never has events, so waiting for it holds the merge unconditionally.
  static constexpr std::string_view unknown_split = "\n";

  struct Split {
    std::string name;
    bool is_unreachable = false;  // it holds only its group; a split that is behind holds all groups
  };
  struct Connector {
    std::string name;
    std::uint64_t group = 0;                             // equal for connectors that feed a common order-dependent rule
    std::optional<std::string> selected = std::nullopt;  // the split of its batches; none: their part
    std::vector<Split> awaited = {};
  };
  /// Empty if nothing is awaited. The events of other connectors are not held.
  std::vector<Connector> connectors;
  std::optional<Horizon> horizon = std::nullopt;  // holds the rows of tasks, and the events of `connectors`

  [[nodiscard]] const Connector* find(std::string_view connector) const;
  /// Empty for the empty list.
  [[nodiscard]] std::string encode() const;
  [[nodiscard]] static std::optional<WaitList> decode(std::string_view bytes);
};

}  // namespace varpulis::live
