#pragma once
#include "formats/shared/schema/language.h"

namespace varpulis::protobuf {

/// Only Language::define needs the plugin.
[[nodiscard]] const schema::Language& language();

}  // namespace varpulis::protobuf
