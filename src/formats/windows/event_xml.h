#pragma once
#include "formats/windows/event.h"

namespace varpulis::formats::windows {

/// Reads one `Event` element. Returns why it is invalid, or nothing. `record` keeps decoded text.
/// Windows writes control characters that XML forbids, so a conforming parser would lose such events.
[[nodiscard]] std::string_view read_event_xml(std::string_view xml, FlatEvent& event, codec::LogRecord& record);

/// Decodes references such as `&amp;`. The event keeps the result.
[[nodiscard]] std::string_view without_references(std::string_view raw, FlatEvent& event);

}  // namespace varpulis::formats::windows
