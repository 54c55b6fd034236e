#include "formats/windows/evtx/evtx_tokens.h"

namespace varpulis::formats::windows {
namespace {

std::string_view take_counted_utf16(EvtxCursor& cursor) { return cursor.take(2 * cursor.number<std::uint16_t>()); }

std::string_view take_evtx_name(std::string_view chunk, EvtxCursor& cursor) {
  return cursor.follow(chunk, [](EvtxCursor& definition) {
    definition.take(6);  // a link and a hash
    const std::string_view name = take_counted_utf16(definition);
    definition.take(2);
    return name;
  });
}

/// Outside templates, the 16-bit dependency before the 32-bit size may be absent. The upper half of a size is zero.
void skip_element_size(EvtxCursor& cursor) {
  cursor.take(2);
  if (cursor.number<std::uint16_t>() != 0) cursor.take(2);
}

void take_evtx_token(std::string_view chunk, EvtxCursor& cursor, EvtxToken& token) {
  using Kind = EvtxToken::Kind;
  static constexpr std::size_t has_more = 0x40;
  const std::size_t code = cursor.number<std::uint8_t>();
  token.kind = static_cast<Kind>(code & ~has_more);
  switch (token.kind) {
    case Kind::element:
      skip_element_size(cursor);
      token.text = take_evtx_name(chunk, cursor);
      if ((code & has_more) != 0) cursor.take(4);  // the size of the attributes
      break;
    case Kind::content:
    case Kind::empty_end:
    case Kind::end: break;
    case Kind::text:
      if (cursor.number<std::uint8_t>() != 1) cursor.fail();  // the type is always a string
      [[fallthrough]];
    case Kind::cdata: token = {.kind = Kind::text, .text = take_counted_utf16(cursor)}; break;
    case Kind::character: token = {.kind = Kind::text, .text = cursor.take(2)}; break;
    case Kind::attribute:
    case Kind::entity:
    case Kind::instruction_target: token.text = take_evtx_name(chunk, cursor); break;
    case Kind::instruction_data: take_counted_utf16(cursor); break;
    case Kind::substitution:
    case Kind::optional_substitution:
      token.slot = static_cast<std::uint16_t>(cursor.number<std::uint16_t>());
      cursor.take(1);  // each value has its own type
      break;
    default: cursor.fail();
  }
}

}  // namespace

bool read_evtx_tokens(std::string_view chunk, std::string_view fragment, std::vector<EvtxToken>& tokens) {
  using Kind = EvtxToken::Kind;
  EvtxCursor cursor(fragment);
  skip_fragment_header(cursor);
  std::size_t depth = 0;
  do {
    take_evtx_token(chunk, cursor, tokens.emplace_back());
    const Kind kind = tokens.back().kind;
    if (kind == Kind::element) ++depth;
    else if (depth == 0) return false;
    else if (kind == Kind::end || kind == Kind::empty_end) --depth;
  } while (depth > 0 && cursor.ok());
  return cursor.ok();
}

}  // namespace varpulis::formats::windows
