// format_time(time, format, zone) and parse_time(text, format, zone).
#include "base/time_format.h"
#include "data/text.h"
#include "data/value_limits.h"
#include "functions/instant.h"
#include "functions/zone_argument.h"

namespace varpulis::functions {
namespace {

using CompileFormat = Result<TimeFormat> (*)(std::string_view);

struct FormatAndZone {
  std::optional<TimeFormat> format;  // none: invalid
  const TimeZone* zone = nullptr;    // null: invalid
};

template <CompileFormat Compile>
FormatAndZone format_and_zone(Arguments arguments) {
  FormatAndZone both{.format = std::nullopt, .zone = zone_argument(arguments, 2)};
  if (arguments[1].kind() != Kind::text) return both;
  if (Result<TimeFormat> format = Compile(arguments[1].as_text())) both.format = std::move(*format);
  return both;
}

template <CompileFormat Compile>
std::shared_ptr<const void> prepare_format(Constants constants) {
  std::vector<Value> values(1);
  for (const Value* const constant : constants.subspan(1)) {
    if (constant == nullptr) return nullptr;
    values.push_back(*constant);
  }
  return std::make_shared<const FormatAndZone>(format_and_zone<Compile>(values));
}

template <CompileFormat Compile>
std::optional<std::string> check_format(Constants constants) {
  if (constants[1] != nullptr && !constants[1]->is_absent()) {
    if (constants[1]->kind() != Kind::text)
      return "the format must be a string such as \"%Y-%m-%d %H:%M\", found " + data::display(*constants[1]);
    if (const Result<TimeFormat> format = Compile(constants[1]->as_text()); !format) return format.error().message();
  }
  return check_zone_argument(constants, 2);
}

template <CompileFormat Compile, Value (*Convert)(const Value&, const TimeFormat&, const TimeZone&)>
Value call_with_format(Arguments arguments, const CallContext& context) {
  FormatAndZone own;
  if (context.prepared == nullptr) own = format_and_zone<Compile>(arguments);
  const FormatAndZone& both = context.prepared == nullptr ? own : *static_cast<const FormatAndZone*>(context.prepared);
  return both.format && both.zone != nullptr ? Convert(arguments[0], *both.format, *both.zone) : Value();
}

Value formatted_time(const Value& value, const TimeFormat& format, const TimeZone& zone) {
  const std::optional<EventTime> time = instant(value);
  if (!time) return {};
  const std::string text = format.write(*time, zone.offset_ns(*time));
  return text.size() <= data::computed_text_bytes_max ? Value::text(text)
                                                      : data::exceeding(data::ValueLimit::text_bytes);
}

Value parsed_time(const Value& value, const TimeFormat& format, const TimeZone& zone) {
  if (value.kind() != Kind::text && !value.is_number()) return {};
  const std::optional<WrittenTime> written = format.read(data::display(value));
  const std::optional<EventTime> time = written ? event_time_of(*written) : std::nullopt;
  if (!time) return {};
  return Value::timestamp(written->east_ns ? *time : zone.to_utc(*time));
}

}  // namespace

FunctionDescriptor format_time_function() {
  return {
      .name = "format_time",
      .parameters = {{.name = "time", .summary = "A timestamp, or a string as for timestamp().", .is_time = true},
                     {.name = "format", .summary = "As for strftime: %Y-%m-%d %H:%M:%S."},
                     {.name = "zone", .required = false, .summary = "The time zone to show. Default: UTC."}},
      .result = "string",
      .summary = "Formats a point in time.",
      .details =
          "Accepts the specifiers of --time-format. Names are English, %f has six digits, and %Z is UTC or the offset. "
          "No value for an invalid "
          "format or zone.",
      .example = R"(format_time("2024-02-29T23:30:00Z", "%a %d.%m. %H:%M", "+01:00"))",
      .example_result = "Fri 01.03. 00:30",
      .category = "time",
      .call = &call_with_format<&TimeFormat::compile_for_writing, &formatted_time>,
      .prepare = &prepare_format<&TimeFormat::compile_for_writing>,
      .check = &check_format<&TimeFormat::compile_for_writing>,
  };
}

FunctionDescriptor parse_time_function() {
  return {
      .name = "parse_time",
      .parameters = {{.name = "text", .summary = "A string, or a number for formats such as %s and excel."},
                     {.name = "format", .summary = "As for --time-format, with a year: %d/%m/%Y %H:%M."},
                     {.name = "zone",
                      .required = false,
                      .summary = "The time zone of a string without an offset. Default: UTC."}},
      .result = "timestamp",
      .summary = "Parses a time in the given format.",
      .details =
          "Ignores the format and zone of the input. An ambiguous local time resolves to its first occurrence. No "
          "value for a string that does "
          "not match, or for an invalid format or zone.",
      .example = R"(parse_time("3/2/2024 10:30", "%m/%d/%Y %H:%M", "+01:00"))",
      .example_result = "@2024-03-02T09:30:00Z",
      .category = "time",
      .call = &call_with_format<&TimeFormat::compile, &parsed_time>,
      .prepare = &prepare_format<&TimeFormat::compile>,
      .check = &check_format<&TimeFormat::compile>,
  };
}

}  // namespace varpulis::functions
