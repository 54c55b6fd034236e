#pragma once
#include "formats/shared/schema/language.h"

namespace varpulis::avro {

/// A definition is a JSON array of the referenced schemas, followed by the schema itself.
[[nodiscard]] const schema::Language& language();

}  // namespace varpulis::avro
