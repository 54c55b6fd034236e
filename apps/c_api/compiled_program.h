#pragma once
#include "apps/c_api/output_tables.h"
#include "apps/options/invocation.h"
#include "plan/plan.h"

namespace varpulis::c_api {

/// The implementation of varpulis_program.
struct CompiledProgram {
  std::shared_ptr<const plan::Plan> plan;  // null: there are errors
  std::shared_ptr<const OutputFields> outputs;
  std::string diagnostics_json, diagnostics_text, usage_json;
};

[[nodiscard]] CompiledProgram compile_program(std::string source, const app::Invocation& options);

}  // namespace varpulis::c_api
