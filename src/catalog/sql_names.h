#pragma once
#include <string_view>

namespace varpulis::catalog {

/// Starts the names of the functions and aggregates that only SQL uses. Listings omit them.
inline constexpr std::string_view sql_prefix = "sql.";
/// The reorder operator of SQL queries (ops/sql/sql_reorder.cpp). With the qualifiers below, those of the planner.
inline constexpr std::string_view sql_reorder_name = "sql.reorder";
inline constexpr std::string_view by_timestamp = "timestamp", by_due_time = "due time";

[[nodiscard]] inline std::string_view without_sql_prefix(std::string_view name) {
  return name.starts_with(sql_prefix) ? name.substr(sql_prefix.size()) : name;
}

}  // namespace varpulis::catalog
