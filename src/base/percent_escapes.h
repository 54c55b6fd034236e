#pragma once
#include <string>
#include <string_view>

#include <fmt/format.h>

namespace varpulis {

/// A text as a name or a value in a query or a form (RFC 3986).
[[nodiscard]] inline std::string percent_escaped(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    const bool is_plain =
        (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_';
    if (is_plain) escaped += c;
    else escaped += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return escaped;
}

}  // namespace varpulis
