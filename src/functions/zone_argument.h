#pragma once
// The optional argument that names a time zone.
#include <optional>
#include <string>

#include "base/time_zone.h"
#include "data/text.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {

/// The zone that the argument at `index` names, UTC if there is no such argument; null if it names none.
[[nodiscard]] inline const TimeZone* zone_argument(Arguments arguments, std::size_t index) {
  if (index < arguments.size() && arguments[index].kind() != Kind::text) return nullptr;
  const Result<const TimeZone*> zone = find_time_zone(index < arguments.size() ? arguments[index].as_text() : "UTC");
  return zone ? *zone : nullptr;
}

/// What is wrong with that argument, if it is constant.
[[nodiscard]] inline std::optional<std::string> check_zone_argument(Constants constants, std::size_t index) {
  if (index >= constants.size() || constants[index] == nullptr || constants[index]->is_absent()) return std::nullopt;
  if (constants[index]->kind() != Kind::text)
    return "the time zone must be a string such as \"Europe/Copenhagen\", found " + data::display(*constants[index]);
  const Result<const TimeZone*> zone = find_time_zone(constants[index]->as_text());
  return zone ? std::nullopt : std::optional(zone.error().message());
}

}  // namespace varpulis::functions
