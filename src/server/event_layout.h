#pragma once
// The events of a batch mostly differ in their values alone: what stands between those is compared, not parsed.
#include <optional>
#include <string_view>
#include <vector>

#include "formats/shared/text/expected_bytes.h"
#include "server/json_cursor.h"

namespace varpulis::server {

/// An event as a client has written it. What it lacks is empty.
struct EventParts {
  std::string_view whole;
  std::string_view type, time, fields;  // the values of `event_type`, `timestamp` and `fields`, if that is an object
  std::string_view id;
  bool has_others = false;  // further members, at the level of `fields`
};

class EventLayout {
 public:
  /// Of an object that is JSON, in a text as JsonCursor needs it. None: its values would decide what its parts are.
  [[nodiscard]] static std::optional<EventLayout> of(std::string_view object);

  /// Whether an object that is laid out like this one, and is JSON, begins at `begin` and ends before `end`. `cursor` is
  /// for values that are not plain.
  [[nodiscard]] bool take_apart(const char* begin, const char* end, JsonCursor& cursor, EventParts& parts);

 private:
  /// The constant text before a value, or after the last one.
  struct Separator {
    codec::ExpectedBytes bytes;
    const char* found = nullptr;  // in the latest event
  };
  struct Place {
    std::size_t separator = 0, offset = 0;
  };
  /// Empty by default.
  struct Range {
    Place begin, end;
  };

  std::vector<Separator> separators_;
  Range type_, time_, id_, fields_;
  bool has_others_ = false;
};

}  // namespace varpulis::server
