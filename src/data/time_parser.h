#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "data/value.h"

namespace varpulis::data {

/// Parses values as times in the way in which the inputs parse their event times. Immutable and thread-safe.
class TimeParser {
 public:
  /// Where a value comes from.
  struct Origin {
    std::span<const std::string> types;  // the event types that it may belong to
    std::string_view field;              // empty: it is computed
    EventTime near =
        EventTime::min();  // the time of its row, which decides a missing year and a repeated hour; min(): none
  };
  enum class Doubt : std::uint8_t {
    none,
    repeated,  // a local time that occurs twice
    skipped,   // a local time that does not exist
    conflict,  // the inputs of the types parse it differently: there is no time
  };
  struct Parsed {
    std::optional<EventTime> time;
    Doubt doubt = Doubt::none;
  };

  virtual ~TimeParser() = default;
  /// Whether the field supplies the event time of one of the types.
  [[nodiscard]] virtual bool is_time_field(const Origin& origin) const = 0;
  /// A string, or a number in a field that supplies the event time.
  [[nodiscard]] virtual Parsed parse(const Value& value, const Origin& origin) const = 0;
};

}  // namespace varpulis::data
