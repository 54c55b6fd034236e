#pragma once
// The tokens of Binary XML (MS-EVEN6, section 2.2.12), without the offsets and sizes that differ between chunks.
#include <vector>

#include "formats/windows/evtx/evtx_bytes.h"

namespace varpulis::formats::windows {

struct EvtxToken {
  enum class Kind : std::uint8_t {
    element = 1,
    content,
    empty_end,
    end,
    text,
    attribute,
    cdata,
    character,
    entity,
    instruction_target,
    instruction_data,
    instance,
    substitution,
    optional_substitution,
    fragment,
  };
  Kind kind = Kind::end;
  std::uint16_t slot = 0;  // of a substitution
  std::string_view text;   // a name or characters in the chunk, as UTF-16
};

/// Skips the header of a fragment, if there is one.
inline void skip_fragment_header(EvtxCursor& cursor) {
  if (cursor.rest().starts_with(static_cast<char>(EvtxToken::Kind::fragment))) cursor.take(4);
}

/// Appends the tokens of the element that begins `fragment`, a part of `chunk`. False: it is malformed. Otherwise the
/// first token opens the element, and the last one ends it. Characters and CDATA have the kind `text`.
[[nodiscard]] bool read_evtx_tokens(std::string_view chunk, std::string_view fragment, std::vector<EvtxToken>& tokens);

}  // namespace varpulis::formats::windows
