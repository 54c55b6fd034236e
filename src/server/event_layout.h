#pragma once
// The events of a batch mostly differ in their values alone: what stands between those is compared, not parsed.
#include <optional>
#include <string_view>
#include <vector>

#include "codec/expected_bytes.h"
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
  [[nodiscard]] bool take_apart(const char* begin, const char* end, JsonCursor& cursor, EventParts& parts) const;

 private:
  enum class Role : std::uint8_t { none, type, time, id };
  struct Value {
    codec::ExpectedBytes before;
    Role role = Role::none;
  };
  /// A place in what stands before a value, or behind the last one.
  struct Place {
    std::size_t value = SIZE_MAX, offset = 0;
  };

  std::vector<Value> values_;
  codec::ExpectedBytes behind_;
  Place fields_begin_, fields_end_;
  bool has_others_ = false;
};

}  // namespace varpulis::server
