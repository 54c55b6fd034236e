#pragma once
#include <string>
#include <string_view>

namespace varpulis::live {

/// Appends the events of a message, a line for each as text decoders read them: an object as it is, each object of a list, anything else as
/// the field `value`. `members` of a JSON object come first in each: `"_topic": "a"`.
void append_message(std::string& lines, std::string_view payload, std::string_view members);

/// The same where fields stand in an object `data`, beside the type and the time. Objects without such a member are taken as they are. `type` is
/// that of events which name none.
void append_nested_message(std::string& lines, std::string_view payload, std::string_view type, std::string_view members);

/// As append_message(), or with `is_nested` as append_nested_message(), but each event has `type` whatever it names.
void append_typed_message(std::string& lines, std::string_view payload, std::string_view type, std::string_view members,
                          bool is_nested);

/// Whether the payload is an object with a member `event_type` or `_event_type`, or with `counts_type` a member `type`.
/// It stops at that member and validates nothing. False may be wrong, for example if the name has an escape.
[[nodiscard]] bool has_plain_type_member(std::string_view payload, bool counts_type);

}  // namespace varpulis::live
