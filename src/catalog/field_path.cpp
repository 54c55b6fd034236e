#include "catalog/field_path.h"

#include <charconv>

#include "codec/json_value.h"

namespace varpulis::catalog {

data::Value FieldPath::follow(const data::Value& of_field, std::string_view path) {
  data::Value value = of_field;
  for (std::size_t at = path.find_first_of(marks); at != std::string_view::npos && !value.is_missing();) {
    const std::size_t end = path.find_first_of(marks, at + 1);
    const std::string_view part = path.substr(at + 1, end == std::string_view::npos ? end : end - at - 1);
    data::Value next;
    if (path[at] == entry_mark && value.kind() == data::Kind::text) value = codec::json_object_in(value.as_text());
    if (path[at] == entry_mark && value.kind() == data::Kind::map) {
      if (const data::Value* const found = value.as_map().find(part)) next = *found;
    } else if (path[at] == element_mark && value.kind() == data::Kind::array) {
      std::int64_t index = 0;
      std::from_chars(part.data(), part.data() + part.size(), index);
      const auto size = static_cast<std::int64_t>(value.as_array().size());
      if (index < 0) index += size;
      if (index >= 0 && index < size) next = value.as_array()[static_cast<std::size_t>(index)];
    }
    value = std::move(next);
    at = end;
  }
  return value;
}

}  // namespace varpulis::catalog
