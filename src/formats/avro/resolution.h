#pragma once
#include "formats/avro/types.h"

namespace varpulis::avro {

/// Applies the reader's aliases, defaults and promotions to the writer's type, which `types` owns. Unlike in the
/// specification, fields and types that the reader lacks are kept. Errors: a field has neither a value nor a default.
[[nodiscard]] Result<void> resolve(Types& types, Type& writer, const Type& reader);

}  // namespace varpulis::avro
