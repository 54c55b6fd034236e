#pragma once
#include <string_view>

namespace varpulis::codec {

/// What a file that begins like this is, if it is none of our formats but a well-known one that people try, and what to do about it. Empty
/// otherwise.
[[nodiscard]] std::string_view foreign_file(std::string_view beginning);

}  // namespace varpulis::codec
