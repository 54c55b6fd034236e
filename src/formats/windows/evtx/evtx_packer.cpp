// A field is its kind, the number of its name (0: the name follows), and an integer or a text.
#include "formats/windows/evtx/evtx_packer.h"

#include <algorithm>

#include "codec/same_bytes.h"
#include "formats/windows/evtx/evtx_bytes.h"

namespace varpulis::formats::windows {
namespace {

constexpr std::size_t packed_names_max = 4096, packed_name_bytes_max = 64, packed_overhead_max = 16;
constexpr std::size_t packed_long_size = 255;  // the real size follows in four bytes

char* pack_number(char* out, auto number) {
  std::memcpy(out, &number, sizeof number);
  return out + sizeof number;
}

char* pack_text(char* out, std::string_view text) {
  out = pack_number(out, static_cast<std::uint8_t>(std::min(text.size(), packed_long_size)));
  if (text.size() >= packed_long_size) out = pack_number(out, static_cast<std::uint32_t>(text.size()));
  return out + text.copy(out, text.size());
}

std::string_view unpack_text(EvtxCursor& cursor) {
  const std::size_t size = cursor.number<std::uint8_t>();
  return cursor.take(size < packed_long_size ? size : cursor.number<std::uint32_t>());
}

}  // namespace

[[gnu::noinline]] std::uint16_t EvtxPacker::number_of(std::string_view name) {
  if (name.size() > packed_name_bytes_max) return 0;
  if (const auto found = numbers_.find(key_.assign(name)); found != numbers_.end()) return found->second;
  if (names_.size() == packed_names_max) return 0;
  const auto& [text, number] = *numbers_.emplace(key_, static_cast<std::uint16_t>(names_.size())).first;
  names_.push_back({.text = text});
  return number;
}

[[gnu::flatten]] void EvtxPacker::pack(const codec::LogRecord& record, std::string& out) {
  std::size_t size_max = 0;
  for (const auto& field : record.fields()) size_max += packed_overhead_max + field.name.size() + field.text.size();
  out.resize(out.size() + size_max);
  char* end = out.data() + out.size() - size_max;
  std::uint16_t number = 0;
  for (const auto& field : record.fields()) {
    const std::uint16_t previous = std::exchange(number, names_[number].next);
    const std::string_view expected = names_[number].text;
    if (expected.empty() || expected.size() != field.name.size() || !codec::same_bytes(&expected.front(), field.name)) {
      number = number_of(field.name);
      names_[previous].next = number;
    }
    end = pack_number(pack_number(end, static_cast<std::uint8_t>(field.kind)), number);
    if (number == 0) end = pack_text(end, field.name);
    end = field.kind == data::Kind::integer ? pack_number(end, field.number.as_integer()) : pack_text(end, field.text);
  }
  out.resize(static_cast<std::size_t>(end - out.data()));
}

[[gnu::flatten]] bool EvtxPacker::unpack(std::string_view packed, bool has_owner, codec::LogRecord& record) const {
  EvtxCursor cursor(packed);
  while (!cursor.rest().empty()) {
    const auto kind = static_cast<data::Kind>(cursor.number<std::uint8_t>());
    const std::size_t number = cursor.number<std::uint16_t>();
    if (number >= names_.size()) return false;
    const std::string_view name = number == 0 ? unpack_text(cursor) : names_[number].text;
    if (kind != data::Kind::integer) record.add_text(name, unpack_text(cursor), has_owner);
    else record.add_integer(name, static_cast<std::int64_t>(cursor.number<std::uint64_t>()));
  }
  return cursor.ok();
}

}  // namespace varpulis::formats::windows
