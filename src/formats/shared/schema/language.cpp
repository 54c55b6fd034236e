#include "formats/shared/schema/language.h"

#include <fmt/format.h>

#include "codec/bad_record.h"
#include "data/text.h"

namespace varpulis::schema {

Error misfit(std::string_view field, const data::Value& value, std::string_view expected) {
  std::string found = "no value";
  if (!value.is_absent()) found = fmt::format("a value of type {}", data::name(value.kind()));
  if (!value.is_absent() && value.kind() < data::Kind::array)
    found += fmt::format(" ({})", codec::excerpt(data::display(value)));
  return {ErrorCode::invalid_data, fmt::format("field `{}` has {}, expected {}", field, found, expected)};
}

Error unknown_field(std::string_view type, std::string_view field) {
  return {ErrorCode::invalid_data, fmt::format("{} has no field `{}`", type, field)};
}

}  // namespace varpulis::schema
