#pragma once
// Transfers the parser of an InputTimeParser to another process.
#include <memory>

#include "base/result.h"
#include "data/time_parser.h"

namespace varpulis::codec {

/// Missing for a null `parser`.
[[nodiscard]] data::Value time_parser_value(const data::TimeParser* parser);
[[nodiscard]] Result<std::shared_ptr<const data::TimeParser>> time_parser_of(const data::Value& value);

}  // namespace varpulis::codec
