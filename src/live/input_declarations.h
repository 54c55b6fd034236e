#pragma once
#include "input/reader.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Tells the reader what the program says about its input: types and times of declared events, and the names that it reads.
void use_declarations(codec::ReaderOptions& options, const plan::Plan& plan);

}  // namespace varpulis::live
