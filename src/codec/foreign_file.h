#pragma once
#include <string_view>

namespace varpulis::codec {

/// What a file that begins like this is, if it is none of our formats but a well-known one that people try, and what to do about it. Empty
/// otherwise.
[[nodiscard]] std::string_view foreign_file(std::string_view beginning);

/// The same for text formats that are not supported, by the first lines. With an explicit format such a text can be read line by line.
[[nodiscard]] std::string_view foreign_text(std::string_view lines);

}  // namespace varpulis::codec
