#include "identity/untrusted_json.h"

#include <cmath>
#include <set>

#include <nlohmann/json.hpp>

namespace varpulis::identity {
namespace {

using Json = nlohmann::json;

constexpr int depth_max = 16;
constexpr double seconds_max = 9'007'199'254'740'992;  // up to here a double knows each of them

Error wrong(std::string_view name, std::string_view what) {
  return {ErrorCode::invalid_data, fmt::format("field `{}` {}", name, what)};
}

bool has_control_character(std::string_view text) {
  return std::any_of(text.begin(), text.end(),
                     [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
}

Result<std::string> checked_text(std::string_view name, const Json& value) {
  if (!value.is_string()) return wrong(name, fmt::format("must be a string, got {}", value.type_name()));
  const auto& text = value.get_ref<const std::string&>();
  if (has_control_character(text)) return wrong(name, "contains a control character");
  return text;
}

}  // namespace

UntrustedJson::UntrustedJson() : json_(std::make_shared<const Json>(Json::object())) {}

Result<UntrustedJson> UntrustedJson::parse(std::string_view text) {
  std::vector<std::set<std::string>> names;  // of the objects that are open
  std::optional<std::string> twice;
  bool is_deep = false;
  const auto look = [&](int depth, Json::parse_event_t event, Json& parsed) {
    is_deep = is_deep || depth > depth_max;
    if (is_deep) return false;  // nothing of that depth is kept, as copies and destruction would go down there
    if (event == Json::parse_event_t::object_start) names.emplace_back();
    if (event == Json::parse_event_t::object_end) names.pop_back();
    if (event == Json::parse_event_t::key && !names.back().insert(parsed.get_ref<const std::string&>()).second)
      twice = parsed.get_ref<const std::string&>();
    return true;
  };
  Json json = Json::parse(text, look, false);
  if (is_deep)
    return Error(ErrorCode::invalid_data, fmt::format("the JSON is nested more than {} levels deep", depth_max));
  if (json.is_discarded()) return Error(ErrorCode::invalid_data, "not valid JSON");
  if (!json.is_object()) return Error(ErrorCode::invalid_data, "not a JSON object");
  if (twice) return wrong(has_control_character(*twice) ? "..." : *twice, "appears twice");
  return UntrustedJson(std::make_shared<const Json>(std::move(json)));
}

Result<const Json*> UntrustedJson::find(std::string_view name) const {
  const auto found = json_->find(std::string(name));
  if (found == json_->end() || found->is_null()) return wrong(name, "is missing");
  return &*found;
}

bool UntrustedJson::has(std::string_view name) const { return find(name).ok(); }

Result<std::string> UntrustedJson::text(std::string_view name) const {
  VARPULIS_TRY(const Json* const value, find(name));
  return checked_text(name, *value);
}

std::string UntrustedJson::text_if_any(std::string_view name) const {
  Result<std::string> found = text(name);
  return found ? std::move(found).value() : std::string();
}

Result<std::vector<std::string>> UntrustedJson::texts(std::string_view name) const {
  VARPULIS_TRY(const Json* const value, find(name));
  std::vector<std::string> all;
  if (!value->is_array()) {
    VARPULIS_TRY(std::string text, checked_text(name, *value));
    all.push_back(std::move(text));
    return all;
  }
  for (const Json& element : *value) {
    VARPULIS_TRY(std::string text, checked_text(name, element));
    all.push_back(std::move(text));
  }
  return all;
}

Result<std::int64_t> UntrustedJson::whole_number(std::string_view name) const {
  VARPULIS_TRY(const Json* const value, find(name));
  const bool fits =
      value->is_number_integer() &&
      (!value->is_number_unsigned() || value->get<std::uint64_t>() <= std::numeric_limits<std::int64_t>::max());
  if (!fits) return wrong(name, "is not a 64-bit integer");
  return value->get<std::int64_t>();
}

Result<std::chrono::sys_seconds> UntrustedJson::date(std::string_view name) const {
  VARPULIS_TRY(const Json* const value, find(name));
  const double seconds = value->is_number() ? value->get<double>() : -1;
  if (std::isnan(seconds) || seconds < 0 || seconds > seconds_max)
    return wrong(name, "is not a valid Unix timestamp in seconds");
  return std::chrono::sys_seconds(std::chrono::seconds(static_cast<std::int64_t>(std::floor(seconds))));
}

bool UntrustedJson::is_true(std::string_view name) const {
  const Result<const Json*> value = find(name);
  if (!value) return false;
  return (*value)->is_boolean() ? (*value)->get<bool>()
                                : (*value)->is_string() && (*value)->get_ref<const std::string&>() == "true";
}

Result<std::vector<UntrustedJson>> UntrustedJson::objects(std::string_view name) const {
  VARPULIS_TRY(const Json* const value, find(name));
  const bool is_list = value->is_array() && std::all_of(value->begin(), value->end(),
                                                        [](const Json& element) { return element.is_object(); });
  if (!is_list) return wrong(name, "is not an array of objects");
  std::vector<UntrustedJson> all;
  for (const Json& element : *value) all.push_back(UntrustedJson(std::make_shared<const Json>(element)));
  return all;
}

std::string json_text(std::initializer_list<JsonMember> members) {
  nlohmann::ordered_json object = nlohmann::ordered_json::object();
  for (const auto& [name, value] : members)
    std::visit([&, key = std::string(name)](const auto& one) { object[key] = one; }, value);
  return object.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace varpulis::identity
