#pragma once
// Mutations of the structure of rules. Each function leaves what is inside its part to the others.
#include "mutate/edits.h"

namespace varpulis::mutate {

void mutate_stream(const vpl::StreamDeclaration& stream, Edits& edits);
void mutate_declaration(const vpl::PatternDeclaration& declaration, Edits& edits);
void mutate_pattern(const vpl::Pattern& pattern, Edits& edits);
void mutate_step(const vpl::Step& step, Edits& edits);
void mutate_operator(const vpl::Call& call, Edits& edits);

}  // namespace varpulis::mutate
