#pragma once
#include "formats/shared/message/message_format.h"

namespace varpulis::codec {

/// As make_message_format(), but a parser also learns from `program` whether to detect layouts, and which names are read.
[[nodiscard]] std::unique_ptr<MessageFormat> make_message_format(const FormatDescriptor& format,
                                                                 const MessageOptions& options,
                                                                 const DecodeOptions& program);

}  // namespace varpulis::codec
