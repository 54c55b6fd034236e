#pragma once
#include <string_view>

namespace varpulis::catalog {

/// Starts the names of the functions and aggregates that only SQL uses. Listings omit them.
inline constexpr std::string_view sql_prefix = "sql.";
/// The operator that the schedulers treat specially (ops/sql/sql_reorder.cpp).
inline constexpr std::string_view sql_reorder_name = "sql.reorder";

[[nodiscard]] inline std::string_view without_sql_prefix(std::string_view name) {
  return name.starts_with(sql_prefix) ? name.substr(sql_prefix.size()) : name;
}

}  // namespace varpulis::catalog
