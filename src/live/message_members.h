#pragma once
// What a source says of a message beside its payload, as text. It is made only for programs that read it, and for dead
// letters and late events, which name their origin.
#include <string>
#include <string_view>

namespace varpulis::live {

/// A key that is no UTF-8 is `encoded` in base64 where tombstones must tell all keys apart.
enum class BinaryKeys : bool { replaced, encoded };

/// Appends SourceMessage::members as members of a JSON object; a source may have packed them (client/packed_members.h).
/// In packed texts, bytes that are no UTF-8 become U+FFFD.
void append_members(std::string& to, std::string_view members, BinaryKeys binary_keys = BinaryKeys::replaced);

}  // namespace varpulis::live
