#pragma once
#include <functional>
#include <memory>
#include <string>

#include "codec/byte_source.h"

namespace varpulis::codec {

struct PlainText {
  std::unique_ptr<ByteSource> source;
  bool is_utf8 = false;  // it was made so, or is to be so: what is not is damaged
};
/// The same text with line feeds where its lines end with carriage returns alone, and in UTF-8 if it begins like UTF-16 or `encoding` names its
/// characters. Errors: the encoding is unknown; it is no text at all, but a workbook, an archive or the like.
/// The bytes stay as they are if `is_binary` accepts the first of them.
[[nodiscard]] Result<PlainText> plain_text(std::unique_ptr<ByteSource> source, const std::string& encoding = {},
                                           const std::function<bool(std::string_view)>& is_binary = {});

}  // namespace varpulis::codec
