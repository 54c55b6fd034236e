#include "server/alert_values/flat_event.h"

#include <cmath>

#include "codec/json_value.h"
#include "data/any_case.h"
#include "data/members.h"

namespace varpulis::server::alert_values {
namespace {

void flatten_into(data::Map& to, const data::Map& object, const std::string& prefix) {
  for (const auto& [name, value] : object.entries()) {
    if (value.kind() == data::Kind::map) flatten_into(to, value.as_map(), prefix + name + '.');
    else to.set(prefix + name, value);
  }
}

}  // namespace

FlatEvent FlatEvent::of(const data::Map& json, std::string_view member) {
  FlatEvent event;
  event.type = data::text_member(json, "event_type");
  event.time = parse_time(data::text_member(json, "timestamp")).value_or(EventTime{0}).ns;
  if (const data::Value* const given = json.find(member); given != nullptr && given->kind() == data::Kind::map)
    flatten_into(event.fields, given->as_map(), {});
  return event;
}

data::Value FlatEvent::field(std::string_view name) const {
  const auto found = data::find_name(fields.entries(), name, &data::Map::Entry::first);
  return found == fields.entries().end() ? data::Value() : found->second;
}

void AlertFacts::read(std::string_view details) {
  const data::Value parsed = codec::json_object_outline(details);
  if (parsed.kind() != data::Kind::map) return;
  const std::vector<data::Map> steps =
      data::objects_member(data::object_member(parsed.as_map(), "match").value_or(data::Map()), "steps");
  for (const data::Map& each : data::objects_member(parsed.as_map(), "events")) {
    const auto step = static_cast<std::size_t>(data::number_member(each, "step"));
    events.push_back(FlatEvent::of(each, "fields"));
    if (step < steps.size()) events.back().step = data::text_member(steps[step], "name");
  }
  for (const data::Map& each : data::objects_member(parsed.as_map(), "results"))
    results.push_back(FlatEvent::of(each, "fields"));
}

std::optional<double> number_in(const data::Value& value) {
  double number = value.is_number() ? value.as_double() : std::nan("");
  if (value.kind() == data::Kind::text) {
    const data::Value parsed = codec::parse_json(value.as_text());
    if (parsed.is_number()) number = parsed.as_double();
  }
  return std::isfinite(number) ? std::optional(number) : std::nullopt;
}

}  // namespace varpulis::server::alert_values
