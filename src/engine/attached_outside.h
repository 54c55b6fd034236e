#pragma once
#include <string_view>

#include "base/diagnostic.h"
#include "sema/analyze.h"

namespace varpulis::engine {

/// Gives a program the files that are attached to `text` (vpl/attached_files.h), in preference to those that `outside`
/// has. Tools need it to compile an edited or another version of that text. Reports a corrupt file to `diagnostics`.
[[nodiscard]] sema::Outside with_attached_files(sema::Outside outside, std::string_view text,
                                                Diagnostics* diagnostics = nullptr);

}  // namespace varpulis::engine
