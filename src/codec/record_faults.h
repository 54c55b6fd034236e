#pragma once
// Causes of bad records that have a specific remedy. Dead letters store the cause alone, so the remedy is looked up.

namespace varpulis::codec::record_fault {

inline constexpr const char* event_syntax = "Invalid event format";
inline constexpr const char* field_syntax = "Invalid field (no ':')";
inline constexpr const char* batch_time = "Invalid BATCH time";
inline constexpr const char* long_payload = "event payload is too long";
inline constexpr const char* long_record = "record is too long";
inline constexpr const char* long_line = "line is too long";
inline constexpr const char* open_quote = "missing closing quote";

}  // namespace varpulis::codec::record_fault
