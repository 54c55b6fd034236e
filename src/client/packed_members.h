#pragma once
// The members of a message of a partitioned log, in a form that is cheap to make: few programs read them. It stands
// wherever members as JSON may, also in the journal; live/message_members.h makes the text.
//   a mark with which no JSON begins (1 byte), partition (4), offset (8), the key, then name and value of each header
// A text has its size in front of it (4 bytes); the largest size says that there is none. Numbers are little endian.
#include <array>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace varpulis::client {

inline constexpr char packed_members_mark = '\x01';
inline constexpr std::uint32_t no_packed_text = UINT32_MAX;

/// The beginning of packed members; their texts follow.
inline void pack_place(std::string& to, std::int32_t partition, std::int64_t offset) {
  std::array<char, 1 + sizeof partition + sizeof offset> bytes = {packed_members_mark};
  std::memcpy(&bytes[1], &partition, sizeof partition);
  std::memcpy(&bytes[1 + sizeof partition], &offset, sizeof offset);
  to.append(bytes.data(), bytes.size());
}

/// `text` is null where there is none.
inline void pack_text(std::string& to, const void* text, std::size_t size) {
  const std::uint32_t said = text == nullptr ? no_packed_text : static_cast<std::uint32_t>(size);
  to.append(reinterpret_cast<const char*>(&said), sizeof said);
  if (text != nullptr) to.append(static_cast<const char*>(text), size);
}

/// Takes it off the front.
template <typename Number>
[[nodiscard]] Number unpack_number(std::string_view& from) {
  Number number = 0;
  from.remove_prefix(from.copy(reinterpret_cast<char*>(&number), sizeof number));
  return number;
}

/// Likewise.
[[nodiscard]] inline std::optional<std::string_view> unpack_text(std::string_view& from) {
  const auto size = unpack_number<std::uint32_t>(from);
  if (size == no_packed_text) return std::nullopt;
  const std::string_view text = from.substr(0, size);
  from.remove_prefix(text.size());
  return text;
}

}  // namespace varpulis::client
