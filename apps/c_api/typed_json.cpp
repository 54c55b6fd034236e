#include "apps/c_api/typed_json.h"

#include <cmath>

#include "codec/input.h"
#include "codec/json_scanner.h"
#include "codec/utf8.h"
#include "data/to_json.h"
#include "formats/shared/log/log_format.h"
#include "formats/shared/time/own_time.h"

namespace varpulis::c_api {
namespace {

constexpr std::string_view timestamp_tag = "$vpl.timestamp";
constexpr std::string_view duration_tag = "$vpl.duration";
constexpr std::string_view float_tag = "$vpl.float";

/// Missing: the member is not a valid tag.
data::Value tagged_value(std::string_view tag, const data::Value& value) {
  if (value.kind() == data::Kind::integer) {
    if (tag == timestamp_tag) return data::Value::timestamp({value.as_integer()});
    if (tag == duration_tag && value.as_integer() >= 0) return data::Value::duration(value.bits());
  } else if (tag == float_tag && value.kind() == data::Kind::text) {
    if (value.as_text() == "nan") return data::Value::real(std::numeric_limits<double>::quiet_NaN());
    if (value.as_text() == "inf") return data::Value::real(HUGE_VAL);
    if (value.as_text() == "-inf") return data::Value::real(-HUGE_VAL);
  }
  return {};
}

data::Value without_tags(const data::Value& value) {
  if (value.kind() == data::Kind::array) {
    data::Array elements(value.as_array().size());
    std::ranges::transform(value.as_array(), elements.begin(), without_tags);
    return data::Value::array(std::move(elements));
  }
  if (value.kind() != data::Kind::map) return value;
  const std::vector<data::Map::Entry>& entries = value.as_map().entries();
  if (entries.size() == 1) {
    if (data::Value tagged = tagged_value(entries[0].first, entries[0].second); !tagged.is_missing()) return tagged;
  }
  data::Map members;
  for (const auto& [name, member] : entries) members.set(name, without_tags(member));
  return data::Value::map(std::move(members));
}

class TypedJsonParser final : public codec::LogFormat {
 public:
  explicit TypedJsonParser(const codec::DecodeOptions& options) : options_(options) {}

  [[nodiscard]] std::string_view name() const override { return "Event"; }
  // The decoder adds the counts of a record only for formats with their own framing.
  [[nodiscard]] Framing framing() const override { return Framing::text; }
  [[nodiscard]] codec::Frame frame(std::string_view bytes, bool /*is_last*/, codec::ParserState& /*state*/) override {
    const std::size_t end = bytes.find('\n');
    return {.bytes = end == std::string_view::npos ? 0 : end + 1, .is_record = end != 0};
  }

  bool read(std::string_view line, codec::LogRecord& record) override {
    if (!parse(line, record)) return false;
    for (const auto& [field, member] : object_.as_map().entries()) {
      data::Value value = without_tags(member);
      const std::string_view text =
          value.kind() == data::Kind::timestamp ? record.keep(format_time(value.as_time())) : "";
      record.add_json(field, text, std::move(value));
    }
    take_time(record);
    if (take_type("_event_type", record) || take_type("event_type", record)) return true;
    if (!options_.event_type.empty() || take_type("type", record)) return true;
    record.error = "the record has no event type. Hint: add the member event_type, or specify --event-type";
    return false;
  }

 private:
  bool parse(std::string_view line, codec::LogRecord& record) {
    if (line.ends_with('\n')) line.remove_suffix(1);
    padded_.assign(line).append(codec::Input::padding, '\0');
    codec::JsonScanner scanner(options_.limits, record.counts);
    scanner.at = padded_.data();
    scanner.reads_annotations = true;
    scanner.skip_space();
    if (*scanner.at == '{' && codec::is_utf8(line) && scanner.value(object_, 0) && object_.kind() == data::Kind::map) {
      scanner.skip_space();
      if (scanner.at == padded_.data() + line.size()) return true;
    }
    record.error = scanner.error().empty() ? "the line is not one JSON object in UTF-8" : scanner.error();
    return false;
  }

  bool take_type(std::string_view member, codec::LogRecord& record) const {
    const data::Value* const type = object_.as_map().find(member);
    if (options_.ignores_type_members || type == nullptr || type->kind() != data::Kind::text || type->as_text().empty())
      return false;
    if (member == "type" && options_.selectable_types) return false;
    record.type = type->as_text();
    record.remove(member);
    return true;
  }

  void take_time(codec::LogRecord& record) const {
    for (const std::string_view member : codec::own_time_fields) {
      const codec::LogRecord::Field* const field = record.find(member);
      if (field == nullptr) continue;
      record.time = record.text_of(*field);
      // As in JSON Lines, the time that an output carries is not a field when it is read back.
      const bool has_default_rule = options_.time_field.empty() && options_.declared_times.empty();
      if (has_default_rule && (member == "timestamp" || member == "_timestamp")) record.remove(member);
      return;
    }
  }

  const codec::DecodeOptions& options_;
  std::string padded_;
  data::Value object_;  // owns the names and the type of the current record
};

}  // namespace

JsonObject typed_json_object(const data::Map& members) {
  JsonObject object;
  for (const auto& [name, value] : members.entries()) object.set_json(name, typed_json(value));
  return object;
}

std::string typed_json(const data::Value& value) {
  switch (value.kind()) {
    case data::Kind::timestamp: return JsonObject().set(timestamp_tag, value.as_time().ns).text();
    case data::Kind::duration: return JsonObject().set(duration_tag, value.as_duration()).text();
    case data::Kind::map: return typed_json_object(value.as_map()).text();
    case data::Kind::array: {
      JsonList list;
      for (const data::Value& element : value.as_array()) list.add_json(typed_json(element));
      return list.text();
    }
    case data::Kind::real:
      if (std::isnan(value.as_real())) return JsonObject().set(float_tag, "nan").text();
      if (std::isinf(value.as_real())) return JsonObject().set(float_tag, value.as_real() > 0 ? "inf" : "-inf").text();
      [[fallthrough]];
    default: return data::to_json(value);
  }
}

const codec::FormatDescriptor& typed_json_format() {
  static const codec::FormatDescriptor format{
      .name = "typed-json", .summary = {}, .is_binary = true, .make_parser = &codec::make_parser<TypedJsonParser>};
  return format;
}

}  // namespace varpulis::c_api
