#pragma once
// The typed values of Binary XML (MS-EVEN6, section 2.2.12) as text.
#include <cstdint>
#include <string_view>

namespace varpulis::formats::windows {

enum class EvtxType : std::uint8_t {
  null,
  string,
  ansi_string,
  int8,
  uint8,
  int16,
  uint16,
  int32,
  uint32,
  int64,
  uint64,
  real32,
  real64,
  boolean,
  binary,
  guid,
  size,
  file_time,
  system_time,
  sid,
  hex32,
  hex64,
  handle = 0x20,
  binary_xml = 0x21,
  xml = 0x23,
  array = 0x80,  // added to the type of the elements
};

struct EvtxValue {
  EvtxType type = EvtxType::null;
  std::string_view bytes;  // in the chunk

  [[nodiscard]] bool is_array() const { return type >= EvtxType::array; }
  /// Removes the first element of an array. It has no bytes only if the array has none.
  [[nodiscard]] EvtxValue take_element();
};

/// The room that the text of a value of this size may need.
[[nodiscard]] constexpr std::size_t evtx_text_bytes_max(std::size_t value_bytes) { return 3 * value_bytes + 32; }

/// Writes UTF-8 and returns its end. Null: the type is not that of a single value, or the size does not fit it.
/// A string ends at its first NUL, and its invalid characters become U+FFFD.
[[nodiscard]] char* write_evtx_value(char* out, const EvtxValue& value);

}  // namespace varpulis::formats::windows
