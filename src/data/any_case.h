#pragma once
// Names that match regardless of ASCII case, as unquoted names do in SQL. Projections, shard keys and time fields hold
// them with a mark in front. The exact spelling wins; of the others, the first in byte order.
#include <algorithm>
#include <functional>
#include <string>
#include <string_view>

#include "data/batch.h"

namespace varpulis::data {

inline constexpr char any_case_mark = '\x1a';  // sorts before other marks and names

[[nodiscard]] inline bool is_any_case(std::string_view name) { return name.starts_with(any_case_mark); }
[[nodiscard]] inline std::string any_case_name(std::string_view name) { return any_case_mark + std::string(name); }
[[nodiscard]] inline std::string_view unmarked(std::string_view name) { return name.substr(is_any_case(name) ? 1 : 0); }

[[nodiscard]] bool equal_in_any_case(std::string_view a, std::string_view b);

/// `wanted` may be marked.
[[nodiscard]] inline bool name_matches(std::string_view wanted, std::string_view name) {
  return is_any_case(wanted) ? equal_in_any_case(unmarked(wanted), name) : wanted == name;
}

/// Of two names that match `wanted`.
[[nodiscard]] inline bool is_better_spelling(std::string_view wanted, std::string_view name, std::string_view other) {
  return other != unmarked(wanted) && (name == unmarked(wanted) || name < other);
}

/// The item whose name matches best, or the end.
template <typename Items, typename NameOf = std::identity>
[[nodiscard]] auto find_name(const Items& items, std::string_view wanted, NameOf name_of = {}) {
  auto best = std::ranges::find(items, unmarked(wanted), name_of);
  if (best != items.end() || !is_any_case(wanted)) return best;
  for (auto item = items.begin(); item != items.end(); ++item) {
    const std::string_view name = std::invoke(name_of, *item);
    if (name_matches(wanted, name) && (best == items.end() || name < std::invoke(name_of, *best))) best = item;
  }
  return best;
}

/// The indices of the columns that match, the best first.
[[nodiscard]] std::vector<std::size_t> matching_columns(const Schema& schema, std::string_view wanted);
/// For each row, the value of the best match that it has. Null: no column matches.
[[nodiscard]] ColumnPtr resolve_column(const Batch& batch, std::string_view wanted);
/// The same for one row.
[[nodiscard]] Value resolve_value(const Batch& batch, std::string_view wanted, std::size_t row);

}  // namespace varpulis::data
