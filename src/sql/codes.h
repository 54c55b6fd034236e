#pragma once
// The codes of errors in SQL programs. Their explanations are in sema/code_texts_errors.cpp.

namespace varpulis::sql::code {

inline constexpr const char* syntax = "E270";
inline constexpr const char* unsupported = "E271";   // valid SQL that the engine does not run
inline constexpr const char* unknown_name = "E272";  // of a column, table alias, function or pattern variable
inline constexpr const char* invalid = "E273";       // well-formed, but against the rules of SQL
inline constexpr const char* too_large = "E274";
inline constexpr const char* misleading = "W270";  // explained in sema/code_texts_warnings.cpp
inline constexpr const char* ignored = "W271";     // a part of a script; see sema/code_texts_warnings.cpp

}  // namespace varpulis::sql::code
