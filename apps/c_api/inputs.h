#pragma once
// Opens the inputs of the C API with the readers of `varpulis run`.
#include <span>

#include "apps/c_api/arrow_output.h"
#include "apps/c_api/pushdown.h"
#include "codec/reader.h"
#include "input/parallel_reading.h"
#include "plan/plan.h"
#include "varpulis/varpulis_c.h"

namespace varpulis::c_api {

struct InputUse {
  bool sorts = false;
  bool is_whole = false;  // the run has no other input
};

/// Takes over the Arrow streams that it reaches, and adds their columns to `types`. `skipped` allows pushdown, unless
/// it is null.
[[nodiscard]] Result<std::unique_ptr<codec::EventReader>> open_inputs(
    std::span<const varpulis_input> inputs, const plan::Plan& plan, InputUse use, InputTypes& types,
    SkippedRows* skipped, const std::shared_ptr<const codec::ParallelReading>& parallel);

}  // namespace varpulis::c_api
