#include "formats/delta/log_text.h"

#include <charconv>

#include "codec/bad_record.h"
#include "codec/json_value.h"
#include "codec/utf8.h"

namespace varpulis::formats::delta {

std::string percent_decoded(std::string_view text) {
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned byte = 0;
    const char* const digits = &text[i] + 1;
    const bool is_escape =
        text[i] == '%' && i + 2 < text.size() && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    result += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return codec::is_utf8(result) ? result : std::string(text);
}

std::optional<std::uint64_t> log_number(std::string_view digits) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  if (error != std::errc() || end != digits.data() + digits.size() || number > INT64_MAX) return std::nullopt;
  return number;
}

const data::Value& member_of(const data::Value& object, std::string_view name) {
  static const data::Value missing;
  const data::Value* const member = object.kind() == data::Kind::map ? object.as_map().find(name) : nullptr;
  return member != nullptr ? *member : missing;
}

std::string_view text_member(const data::Value& object, std::string_view name) {
  const data::Value& member = member_of(object, name);
  return member.kind() == data::Kind::text ? member.as_text() : std::string_view();
}

const data::Array& array_member(const data::Value& object, std::string_view name) {
  static const data::Array none;
  const data::Value& member = member_of(object, name);
  return member.kind() == data::Kind::array ? member.as_array() : none;
}

Result<data::Value> actions_of_line(std::string_view line) {
  data::Value actions = line.empty() ? data::Value::map({}) : codec::json_object_outline(line);
  if (actions.is_missing()) return corrupt_log(fmt::format("`{}` is not a JSON object", codec::excerpt(line)));
  return actions;
}

Error corrupt_log(std::string_view fault) {
  return {ErrorCode::invalid_data,
          fmt::format("the log is corrupt or incomplete: {}. Hint: copy the whole table again", fault)};
}

}  // namespace varpulis::formats::delta
