#pragma once
#include <string>
#include <string_view>

#include "base/result.h"
#include "catalog/catalog.h"

namespace varpulis::app {

/// docs/reference/connectors/<type>.md: what the type promises, its parameters, and what a person has written in src/connect/pages/<type>.md: a program,
/// events for it, and the messages that people meet. Runs the program on these events. Types that the engine cannot open have no such file.
[[nodiscard]] Result<std::string> connector_reference(const catalog::ConnectorDescriptor& type, const catalog::Catalog& catalog);

/// What a value is, in a word: "duration".
[[nodiscard]] std::string_view words(catalog::ParameterKind kind);
/// Where a parameter may stand: "connector, .from".
[[nodiscard]] std::string places(const catalog::ConnectorParameter& parameter);

}  // namespace varpulis::app
