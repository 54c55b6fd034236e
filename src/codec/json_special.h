#pragma once
// Members of JSON events that mean something in some form: see JsonRecordDecoder.
#include <cstdint>
#include <string_view>

namespace varpulis::codec {

enum class Special : std::uint8_t {
  none,
  event_type,
  underscored_event_type,
  type,
  event_id,
  channel,
  version,
  data,
  at_timestamp,
  utc_time,
  time_created,
  underscored_timestamp,
  timestamp
};

/// Whether the size is that of some special name.
inline bool may_be_special(std::string_view key) {
  constexpr unsigned sizes = 1U << 4U | 1U << 7U | 1U << 8U | 1U << 9U | 1U << 10U | 1U << 11U;
  return key.size() < 16 && (sizes >> key.size() & 1U) != 0;
}

inline Special classify(std::string_view key) {
  const auto is = [key](std::string_view name, Special special) { return key == name ? special : Special::none; };
  switch (key.size()) {
    case 4:
      if (key[0] == 't') return is("type", Special::type);
      return key[0] == 'd' ? is("data", Special::data) : Special::none;
    case 7:
      if (key[0] == 'E') return is("EventID", Special::event_id);
      if (key[0] == 'C') return is("Channel", Special::channel);
      return key[0] == 'U' ? is("UtcTime", Special::utc_time) : Special::none;
    case 8: return key[0] == '@' ? is("@version", Special::version) : Special::none;
    case 9: return key[0] == 't' ? is("timestamp", Special::timestamp) : Special::none;
    case 10:
      if (key[0] == 'e') return is("event_type", Special::event_type);
      if (key[0] == '@') return is("@timestamp", Special::at_timestamp);
      return key[0] == '_' ? is("_timestamp", Special::underscored_timestamp) : Special::none;
    case 11:
      if (key[0] == 'T') return is("TimeCreated", Special::time_created);
      return key[0] == '_' ? is("_event_type", Special::underscored_event_type) : Special::none;
    default: return Special::none;
  }
}

/// Whether the member may supply the type of an event.
constexpr bool is_type_member(Special special) {
  return special == Special::event_type || special == Special::underscored_event_type || special == Special::type ||
         special == Special::event_id;
}

inline Special classify(std::string_view key, bool ignores_type_members) {
  const Special special = classify(key);
  return ignores_type_members && is_type_member(special) ? Special::none : special;
}

/// Whether the member is part of an envelope with `data`, and so never a field beside it.
constexpr bool is_envelope_member(Special special) {
  return special == Special::event_type || special == Special::underscored_event_type || special == Special::data ||
         special == Special::timestamp || special == Special::underscored_timestamp;
}

/// The order in which the members that may hold the time count; the field that the reader was told comes first. -1: it holds none.
inline constexpr int rank_of_time_field = 0;
constexpr int rank_of(Special special) {
  switch (special) {
    case Special::at_timestamp: return 1;
    case Special::utc_time: return 2;
    case Special::time_created: return 3;
    case Special::underscored_timestamp: return 4;
    case Special::timestamp: return 5;
    default: return -1;
  }
}

}  // namespace varpulis::codec
