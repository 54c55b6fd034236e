#pragma once
// Events as a file has them, `.evt` or JSON Lines, for the pipelines of a group.
#include <string>
#include <vector>

#include "base/result.h"

namespace varpulis::server {

struct TextEvents {
  struct Event {
    std::string type;
    std::string json;  // as in the body of a request
  };
  std::vector<Event> events;
  std::vector<std::string> errors;  // of the first records that are none
  std::uint64_t bad_records = 0;
  bool has_offsets = false;  // the times of some count from the date
};
/// Offsets (`BATCH 100`, `@1s`) count from `date`.
[[nodiscard]] Result<TextEvents> events_in_text(std::string text, std::int64_t date);

}  // namespace varpulis::server
