#pragma once
#include <string>

#include "codec/input.h"

namespace varpulis::codec {

/// Ends a text as decoders and scanners need it: with a line feed, and bytes behind it that they may read.
inline void pad(std::string& text) {
  text += '\n';
  text.append(Input::padding, '\0');
}

}  // namespace varpulis::codec
