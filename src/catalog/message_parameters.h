#pragma once
// What `.from` takes of every type: how its messages are written. live/decode/message_reading.h reads them.
#include <string_view>

#include "catalog/connector.h"

namespace varpulis::catalog {

void add_message_parameters(ConnectorDescriptor& descriptor);
/// Whether it is one of those, and not one of the type's own, such as a `format` that is also that of rows.
[[nodiscard]] bool is_message_parameter(const ConnectorParameter& parameter);

}  // namespace varpulis::catalog
