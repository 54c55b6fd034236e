#pragma once
// Results as clients of the API read them.
#include <string>
#include <string_view>

namespace varpulis::server {

/// `results` are lines `{"event_type", "timestamp", "data"}`. Appends them as a list of objects that have the fields
/// twice, in `fields` and beside the type: clients expect one or the other.
void append_output_events(std::string& out, std::string_view results);

}  // namespace varpulis::server
