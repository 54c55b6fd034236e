#pragma once
#include "sema/changed_results.h"

namespace varpulis::sema {

/// Appends the operators of a stream that earlier releases did not give the key of an earlier operator.
void find_changed_keys(const vpl::Program& program, const vpl::StreamDeclaration& stream,
                       std::vector<ChangedResult>& found);

}  // namespace varpulis::sema
