#pragma once
// The limits that keep the time, memory and stack of the translation small.
#include <cstddef>

namespace varpulis::sql {

inline constexpr std::size_t text_bytes_max = 2'000'000;
inline constexpr std::size_t nesting_max = 64;               // of parentheses, subqueries and WITH references
inline constexpr std::size_t expression_height_max = 200;    // of the syntax tree
inline constexpr std::size_t list_items_max = 1000;          // of every list except IN and ARRAY
inline constexpr std::size_t program_queries_max = 1000;     // SELECT blocks
inline constexpr std::size_t program_columns_max = 100'000;  // of all of them, after `*` is expanded

}  // namespace varpulis::sql
