#pragma once
// What an operator applies to when it is written before an arrow of a pattern.
#include <vector>

#include "catalog/catalog.h"
#include "vpl/ast.h"

namespace varpulis::sema {

[[nodiscard]] catalog::BeforeArrow place_before_arrow(const catalog::Catalog& catalog, const vpl::Call& call);

/// The operators before the first arrow that apply to the events of the first step.
[[nodiscard]] std::vector<const vpl::Call*> calls_of_first_step(const catalog::Catalog& catalog,
                                                                const vpl::StreamDeclaration& stream);

/// Whether the call is a `.throttle` or `.enrich` before the first arrow that applies to the first step, and that
/// releases before 0.4 applied to the matches.
[[nodiscard]] bool has_moved_to_first_step(const vpl::StreamDeclaration& stream, const vpl::Call& call);

}  // namespace varpulis::sema
