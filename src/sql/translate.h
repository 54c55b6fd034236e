#pragma once
// SQL text to the syntax tree of an equivalent VPL program.
#include <span>
#include <string_view>

#include "base/diagnostic.h"
#include "vpl/ast.h"

namespace varpulis::sql {

/// Decides by the first tokens. False for every valid VPL program.
[[nodiscard]] bool is_sql(std::string_view text);

struct Options {
  std::span<const std::string> other_streams = {};  // queries avoid these names
  bool input_ends = false;                          // see engine::CompileOptions
};

/// All spans refer to `text`, which is the file with the index `file`.
/// After an error, the program is empty.
[[nodiscard]] vpl::Program translate(std::string_view text, std::uint32_t file, Diagnostics& diagnostics,
                                     const Options& options = {});

}  // namespace varpulis::sql
