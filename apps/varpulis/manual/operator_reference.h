#pragma once
#include <string>
#include <string_view>

#include "base/result.h"
#include "catalog/catalog.h"

namespace varpulis::app {

/// docs/reference/operators.md: what each operator does, its arguments, and its example with what goes in and what comes
/// out. Runs the examples; one of them reads a file of the repository, so that it is an error elsewhere.
[[nodiscard]] Result<std::string> operator_reference(const catalog::Catalog& catalog);

/// The events of an example, each followed by what comes out of it.
[[nodiscard]] Result<std::string> example_text(std::string_view program, std::string_view input, const catalog::Catalog& catalog);

/// The link to the section of an operator, from a page beside that one.
[[nodiscard]] std::string link_to(const catalog::OperatorDescriptor& descriptor);

}  // namespace varpulis::app
