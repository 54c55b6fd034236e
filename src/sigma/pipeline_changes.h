#pragma once
// Makes transformations from functions of one name, item or value. Each applies only within its Scope.
#include "sigma/pipeline.h"

namespace varpulis::sigma {

/// `rename` returns the new names of a field, which are alternatives, or none to keep it. Keywords have the empty name.
[[nodiscard]] Transformation changing_fields(const std::function<Strings(const std::string&)>& rename);
[[nodiscard]] Transformation changing_items(const std::function<Result<void>(Detection&, Budget&)>& change);
/// `change` returns the alternatives that replace a pattern.
[[nodiscard]] Transformation changing_patterns(
    const std::function<Result<Strings>(const std::string&, Budget&)>& change);

}  // namespace varpulis::sigma
