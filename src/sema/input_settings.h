#pragma once
#include <span>

#include "sema/bound_program.h"

namespace varpulis::sema {

struct Analysis;

/// Reads the time settings of `config input { ... }` into the bound program.
void bind_input_settings(Analysis& analysis);

/// The program's settings, overridden by the parameters of one connector.
[[nodiscard]] InputSettings input_settings_of(std::string_view connector, std::span<const BoundSource> sources,
                                              InputSettings of_program);

}  // namespace varpulis::sema
