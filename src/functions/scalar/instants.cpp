// duration_between(a, b) and timestamp(x).
#include "functions/instant.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call_duration_between(Arguments arguments, const CallContext&) {
  const auto a = instant(arguments[0]);
  const auto b = instant(arguments[1]);
  if (!a || !b) return {};
  // As unsigned numbers: the distance of two 64-bit times always fits.
  const auto earlier = static_cast<std::uint64_t>(std::min(*a, *b).ns);
  const auto later = static_cast<std::uint64_t>(std::max(*a, *b).ns);
  return Value::duration(later - earlier);
}

Value call_timestamp(Arguments arguments, const CallContext&) {
  const auto time = instant(arguments[0]);
  return time ? Value::timestamp(*time) : Value();
}

ColumnPtr timestamps_unchanged(ColumnArguments arguments, std::size_t) {
  return arguments[0]->kind == ColumnKind::timestamp && arguments[0]->no_nulls() ? arguments[0] : nullptr;
}

}  // namespace

FunctionDescriptor duration_between_function() {
  return {
      .name = "duration_between",
      .parameters = {{.name = "a", .summary = "A timestamp, or a string such as 2024-02-29 10:30:15.", .is_time = true},
                     {.name = "b", .summary = "A second timestamp or string.", .is_time = true}},
      .result = "duration",
      .summary = "The duration between two points in time, in either order.",
      .details = "Never negative. Strings are parsed as by timestamp(). No value for other types.",
      .example = "duration_between(\"2024-02-29 10:00:00\", \"2024-02-29 09:30:00\")",
      .example_result = "30m",
      .category = "time",
      .call = &call_duration_between,
  };
}

FunctionDescriptor timestamp_function() {
  return {
      .name = "timestamp",
      .parameters = {{.name = "time",
                      .summary = "A string such as 2024-02-29 10:30:15, or a timestamp.",
                      .is_time = true}},
      .result = "timestamp",
      .summary = "Converts a string to a timestamp.",
      .details =
          "Uses the format, day/month order and time zone of the input's event times; the default zone is UTC. A date "
          "such as 3/2/2024 has no "
          "value unless the input determines the order. A timestamp is unchanged. No value for other types, except a "
          "number in the field that "
          "supplies the event time.",
      .example = "timestamp(\"2024-02-29 10:30:00\")",
      .example_result = "@2024-02-29T10:30:00Z",
      .category = "time",
      .call = &call_timestamp,
      .columns = &timestamps_unchanged,
  };
}

}  // namespace varpulis::functions
