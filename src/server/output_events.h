#pragma once
// Results as clients of the API read them.
#include <span>
#include <string>
#include <string_view>

#include "data/value.h"

namespace varpulis::server {

/// `results` are lines `{"event_type", "timestamp", "data"}`. Appends them as a list of objects that have the fields
/// twice, in `fields` and beside the type: clients expect one or the other. `type_members` is empty, or has the
/// types_member() of each line.
void append_output_events(std::string& out, std::string_view results, std::span<const std::string> type_members = {});

/// `"types": {...}`, or `"_types": {...}` if a field has the former name. Empty: there are none, or both names are taken.
[[nodiscard]] std::string types_member(const data::Map& fields);

}  // namespace varpulis::server
