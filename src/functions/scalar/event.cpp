// now, event_time, event_type: what a call sees beside its arguments.
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call_now(Arguments, const CallContext& context) { return Value::timestamp(context.now); }
Value call_event_time(Arguments, const CallContext& context) { return Value::timestamp(context.event_time); }
Value call_event_type(Arguments, const CallContext& context) { return Value::text(context.event_type); }

}  // namespace

FunctionDescriptor now_function() {
  return {
      .name = "now",
      .result = "timestamp",
      .summary = "The engine's clock at the current event.",
      .details =
          "In a simulation or any replay of recorded input, returns the latest event time so far. In a live pipeline, "
          "returns the "
          "wall-clock time at which the event was accepted. The value is the same for all processing that one event "
          "triggers.",
      .example = "type_of(now())",
      .example_result = "timestamp",
      .category = "event",
      .pure = false,
      .call = &call_now,
  };
}

FunctionDescriptor event_time_function() {
  return {
      .name = "event_time",
      .result = "timestamp",
      .summary = "The timestamp of the current event.",
      .details = "For the result of a window, join or pattern, returns the timestamp assigned to that result.",
      .example = "type_of(event_time())",
      .example_result = "timestamp",
      .category = "event",
      .pure = false,
      .call = &call_event_time,
  };
}

FunctionDescriptor event_field_function() {
  return {
      .name = "event_field",
      .parameters = {{.name = "name",
                      .repeated = true,
                      .summary = "A field name or a dotted path, as a string literal."}},
      .result = "the type of the selected value",
      .summary = "The first of several fields of the current event that is neither null nor missing.",
      .details =
          "A path leads through maps, JSON strings and arrays. Below an array, the result is an array of the values in "
          "all elements. The step `[key=text]` selects the maps whose member `key` is that string, as in "
          "`tags.[name=owner].value`. Null if only null fields exist, and no value if none exists.",
      .example = R"(coalesce(event_field("user", "actor.name"), "unknown"))",
      .example_result = "unknown",
      .category = "event",
      .pure = false,
      // Programs use expr::event_field(), which sees the row.
      .call = [](Arguments, const CallContext&) { return Value(); },
  };
}

FunctionDescriptor event_text_function() {
  return {
      .name = "event_text",
      .result = "string",
      .summary = "The values of all fields of the current event, one per line, for keyword searches.",
      .details =
          "Includes the values in arrays and maps, in display form. Omits field names, nulls and fields whose names "
          "start "
          "with `#`. A program that calls it decodes every field of the event type. With `sigma_layouts`, the "
          "text of a log line is the line itself, followed by the values that it does not contain.",
      .example = "type_of(event_text())",
      .example_result = "string",
      .category = "event",
      .pure = false,
      // Programs use expr::event_text(), which sees the row. A call without a row has no value.
      .call = [](Arguments, const CallContext&) { return Value(); },
  };
}

FunctionDescriptor event_type_function() {
  return {
      .name = "event_type",
      .result = "string",
      .summary = "The type of the current event.",
      .details = "For an event from another stream, returns that stream's name.",
      .example = "type_of(event_type())",
      .example_result = "string",
      .category = "event",
      .pure = false,
      .call = &call_event_type,
  };
}

}  // namespace varpulis::functions
