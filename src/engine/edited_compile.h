#pragma once
// Compiles a program again with parts of its text replaced, for the tools that try variants of it.
#include <span>

#include "engine/compile.h"

namespace varpulis::engine {

struct Edit {
  SourceSpan at;
  std::string text;
};

/// `original` is the compilation of `text`, and the edits refer to its sources, which include embedded SQL. They must
/// not overlap.
[[nodiscard]] Compilation compile_edited(std::string name, std::string_view text, const catalog::Catalog& catalog,
                                         const CompileOptions& options, const Compilation& original,
                                         std::span<const Edit> edits);

}  // namespace varpulis::engine
