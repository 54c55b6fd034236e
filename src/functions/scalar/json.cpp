// parse_json(text) and to_json(value).
#include "codec/json_value.h"
#include "data/amount.h"
#include "data/text.h"
#include "data/value_limits.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call_parse_json(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::text) return {};
  const Value& bytes = data::for_calculation(arguments[0]);  // of an Avro or Protobuf field
  const std::string_view json = (bytes.kind() == Kind::text ? bytes : arguments[0]).as_text();
  Value parsed = codec::parse_json(json);
  // Even an array of empty arrays is less than 64 times as large as its JSON.
  if (json.size() < data::computed_bytes_max / 64) return parsed;
  return data::if_within_limits(std::move(parsed));
}

Value call_to_json(Arguments arguments, const CallContext&) {
  data::LimitedText json;
  json.append_written(arguments[0], [](std::string& out, const Value& value) {
    data::JsonLosses losses;
    data::append_json(out, value, losses);
  });
  return json.finish();
}

}  // namespace

FunctionDescriptor parse_json_function() {
  return {
      .name = "parse_json",
      .parameters = {{.name = "text", .summary = "A string that holds one JSON value."}},
      .result = "any",
      .summary = "Parses JSON into a map, an array or a single value.",
      .details =
          "No value for invalid JSON, for more than 32 levels of nesting or 1,024 members in one object, and for "
          "anything but a string.",
      .example = R"(parse_json("{\"ports\": [80, 443]}").ports[1])",
      .example_result = "443",
      .category = "conversion",
      .call = &call_parse_json,
  };
}

FunctionDescriptor to_json_function() {
  return {
      .name = "to_json",
      .parameters = {{.name = "value", .summary = "A value of any type."}},
      .result = "string",
      .summary = "Serializes a value as JSON.",
      .details =
          "As in JSON outputs, timestamps and durations become integer nanoseconds, and NaN and infinities become "
          "null.",
      .example = "to_json([1, true, null])",
      .example_result = "[1, true, null]",
      .category = "conversion",
      .call = &call_to_json,
  };
}

}  // namespace varpulis::functions
