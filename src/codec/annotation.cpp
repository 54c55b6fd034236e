#include "codec/annotation.h"

#include <cmath>

#include "base/base64.h"
#include "codec/number.h"
#include "codec/utf8.h"
#include "data/text.h"
#include "data/typed_text.h"

namespace varpulis::codec {
namespace {

constexpr std::string_view time_mark = "time", bytes_mark = "bytes";

data::Value mark_of_typed_text(const data::Value& value) {
  const data::Value& typed = data::for_calculation(value);
  if (typed.kind() == data::Kind::text) return data::Value::text(bytes_mark);
  if (typed.kind() != data::Kind::timestamp) return typed;
  if (parse_time(value.as_text()) == typed.as_time()) return data::Value::text(time_mark);
  return data::Value::text(format_time(typed.as_time()));
}

}  // namespace

std::optional<Annotation> Annotation::of(const data::Value& value) {
  using data::Value;
  if (data::is_typed_text(value)) return Annotation{mark_of_typed_text(value), data::without_number(value)};
  if (value.kind() == data::Kind::duration) return Annotation{Value::text(duration), value};
  if (value.kind() != data::Kind::timestamp) return std::nullopt;
  return Annotation{Value::text(time_mark), Value::text(format_time(value.as_time()))};
}

data::Value Annotation::value() const {
  if (plain.kind() != data::Kind::text) return plain;
  const std::string_view text = plain.as_text();
  if (mark.is_number() || mark.kind() == data::Kind::boolean) return data::typed_text(text, mark);
  if (mark.kind() != data::Kind::text) return plain;
  if (const std::optional<Number> days = is(elapsed) ? loose_number(text) : std::nullopt)
    return data::typed_text(
        text, days->is_integer ? data::Value::integer(days->as_integer()) : data::Value::real(days->as_real()));
  if (is(bytes_mark)) {
    const std::optional<std::string> bytes = from_base64(text);
    return bytes && is_utf8(*bytes) ? data::typed_text(text, data::Value::text(*bytes)) : plain;
  }
  // Databases have times such as `infinity`, which stay strings.
  const std::optional<EventTime> time = parse_time(is(time_mark) ? text : mark.as_text());
  return time ? data::typed_text(text, data::Value::timestamp(*time)) : plain;
}

data::Value Annotation::as_map() const {
  data::Map members;
  members.set(annotation_key, mark);
  members.set("value", plain);
  return data::Value::map(std::move(members));
}

bool append_annotated(std::string& json, const data::Value& value) {
  const std::optional<Annotation> annotation = Annotation::of(value);
  if (!annotation) return false;
  data::JsonLosses none;
  data::append_json(json.append("{\"").append(annotation_key).append("\": "), annotation->mark, none);
  data::append_json(json += R"(, "value": )", annotation->plain, none);
  json += '}';
  return true;
}

data::Value resolve_annotation(const data::Value& value) {
  if (value.kind() != data::Kind::map) return value;
  const std::vector<data::Map::Entry>& members = value.as_map().entries();
  if (members.size() != 2 || members[0].first != annotation_key || members[1].first != "value") return value;
  return Annotation{members[0].second, members[1].second}.value();
}

data::Value duration_of_number(const data::Value& number) {
  constexpr double seconds_max = 9e9;
  const bool is_seconds = number.kind() == data::Kind::real && std::abs(number.as_real()) < seconds_max;
  if (!is_seconds && number.kind() != data::Kind::integer) return number;
  const std::int64_t ns = is_seconds ? std::llround(number.as_real() * 1e9) : number.as_integer();
  return ns < 0 ? data::Value::integer(ns) : data::Value::duration(static_cast<std::uint64_t>(ns));
}

}  // namespace varpulis::codec
