#pragma once
// SQL text to the syntax tree of an equivalent VPL program.
#include <span>
#include <string_view>

#include "base/diagnostic.h"
#include "vpl/ast.h"

namespace varpulis::sql {

/// Decides by the first tokens. False for every valid VPL program.
[[nodiscard]] bool is_sql(std::string_view text);

/// All spans refer to `text`, which is the file with the index `file`. Queries avoid the names of `other_streams`.
/// After an error, the program is empty.
[[nodiscard]] vpl::Program translate(std::string_view text, std::uint32_t file, Diagnostics& diagnostics,
                                     std::span<const std::string> other_streams = {});

}  // namespace varpulis::sql
