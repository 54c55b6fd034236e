#pragma once
#include <memory>

#include "codec/writer.h"

namespace varpulis::codec {

/// One JSON object per row and line: `{"event_type": "T", "timestamp": "2024-02-29T12:00:00Z", "field": 1}`. A field called `event_type`
/// or `timestamp` keeps its name; the envelope's becomes `_event_type` or `_timestamp`.
[[nodiscard]] std::unique_ptr<OutputWriter> make_json_lines_writer();

/// The same with the fields in an object of their own: `{"event_type": "T", "timestamp": "2024-02-29T12:00:00Z", "data": {"field": 1}}`.
[[nodiscard]] std::unique_ptr<OutputWriter> make_nested_json_writer();

}  // namespace varpulis::codec
