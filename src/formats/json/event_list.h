#pragma once
// Decides whether a JSON document is one event, or a list of events that no option names.
#include <string>
#include <string_view>

#include "codec/decoder.h"

namespace varpulis::codec {

/// The name of the list whose elements are the events of `object`; empty: the object is an event itself.
[[nodiscard]] std::string event_list_of(std::string_view object, const DecodeOptions& options);

}  // namespace varpulis::codec
