#pragma once
#include <algorithm>

#include "codec/decoder.h"
#include "codec/json_member.h"

namespace varpulis::codec {

/// Whether the JSON value of a member `type` is an ordinary field, by DecodeOptions::selectable_types.
[[nodiscard]] inline bool is_business_type(const DecodeOptions& options, JsonMembers& members, const char* value) {
  if (!options.selectable_types) return false;
  std::string name;
  return *value != '"' || !members.append_text(value, name) || std::ranges::count(*options.selectable_types, name) == 0;
}

/// Whether a valid JSON object has a member that names its event type.
[[nodiscard]] inline bool has_type_member(const DecodeOptions& options, const char* object) {
  JsonMembers members;
  if (members.member(object, "event_type") != nullptr || members.member(object, "_event_type") != nullptr) return true;
  const char* const type = members.member(object, "type");
  return type != nullptr && !is_business_type(options, members, type);
}

}  // namespace varpulis::codec
