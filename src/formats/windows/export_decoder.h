#pragma once
#include "codec/format.h"

namespace varpulis::formats::windows {

/// Both read Windows events that were exported as XML or JSON.
[[nodiscard]] std::unique_ptr<codec::LogFormat> make_export_parser(const codec::DecodeOptions& options);
[[nodiscard]] Result<std::unique_ptr<codec::Decoder>> make_export_decoder(const codec::DecoderContext& context);

}  // namespace varpulis::formats::windows
