#pragma once
#include "codec/byte_source.h"

namespace varpulis::codec {

/// The same text in UTF-8. `encoding` is a name that iconv(3) knows; Windows-1252 and Latin-1, which is taken for it, need no table of the
/// system. Bytes that the encoding does not use become one that is in no UTF-8 text, so that the record with it is told to be bad.
/// Errors: the encoding is unknown.
[[nodiscard]] Result<std::unique_ptr<ByteSource>> converted(std::unique_ptr<ByteSource> source, const std::string& encoding);
/// The same for a text in memory, in place.
[[nodiscard]] Result<void> convert(std::string& text, const std::string& encoding);

}  // namespace varpulis::codec
