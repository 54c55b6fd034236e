#pragma once
// Events as clients of the API write them.
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "live/request_keys.h"

namespace varpulis::server {

/// Events as programs take them.
struct EventList {
  std::vector<std::string_view> events;         // in the body, or in `rewritten`
  std::vector<std::string> errors;              // of those that are none: `event 3: ...`
  std::vector<live::RequestKeys::EventId> ids;  // of those that have `id` beside `fields`; in the body
  std::unique_ptr<char[]> rewritten;
  std::shared_ptr<const codec::ScannedLines> scanned;  // of `events`, for the decoder; may be null
};

/// The event of a request, `{"event_type": "T", "fields": {...}}` or with its fields beside the type. The body is
/// changed, and outlives the list.
[[nodiscard]] Result<EventList> event_of_body(std::string& body);

/// Those of `{"events": [...]}`, likewise. Without `fast_paths` each is parsed, however much it is like the one before.
[[nodiscard]] Result<EventList> events_of_body(std::string& body, bool fast_paths = true);

}  // namespace varpulis::server
