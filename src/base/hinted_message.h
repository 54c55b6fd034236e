#pragma once
// Extends an error message that may already end with a hint, so that it keeps a single hint at its end.
#include <algorithm>
#include <string>
#include <string_view>

namespace varpulis {

inline constexpr std::string_view hint_marker = ". Hint: ";

[[nodiscard]] inline std::string without_hint(std::string_view message) {
  return std::string(message.substr(0, message.find(hint_marker)));
}

/// Appends `text` to the description of the fault.
[[nodiscard]] inline std::string before_hint(std::string message, std::string_view text) {
  message.insert(std::min(message.find(hint_marker), message.size()), text);
  return message;
}

/// Starts a hint, or continues the existing one.
[[nodiscard]] inline std::string add_to_hint(std::string message, std::string_view remedy) {
  message += message.find(hint_marker) == std::string::npos ? hint_marker : "; ";
  message += remedy;
  return message;
}

/// Adds a hint unless the message has one.
[[nodiscard]] inline std::string with_default_hint(std::string message, std::string_view remedy) {
  if (message.find(hint_marker) == std::string::npos) message.append(hint_marker).append(remedy);
  return message;
}

}  // namespace varpulis
