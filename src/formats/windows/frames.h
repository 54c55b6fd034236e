#pragma once
#include "formats/shared/log/log_format.h"

namespace varpulis::formats::windows {

/// Finds the next `Event` element or JSON object, or what lies between two. A truncated record ends where the next one
/// begins. At most `bytes_max` bytes are examined, so the result does not depend on chunks.
[[nodiscard]] codec::Frame next_event_frame(std::string_view bytes, bool is_last, std::size_t bytes_max,
                                            codec::ParserState& state);

}  // namespace varpulis::formats::windows
