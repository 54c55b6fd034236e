#pragma once
// JSON as the protocol has it. A file that makes or reads some includes <nlohmann/json.hpp>.
#include <nlohmann/json_fwd.hpp>

#include "lsp/document.h"

namespace varpulis::lsp {

using Json = nlohmann::json;

[[nodiscard]] Json json_of(Position position);
[[nodiscard]] Json json_of(Range range);
/// They throw Json::exception where a member is missing or of another kind.
[[nodiscard]] Position position_of(const Json& json);
[[nodiscard]] Range range_of(const Json& json);
[[nodiscard]] Json markdown(std::string text);

}  // namespace varpulis::lsp
