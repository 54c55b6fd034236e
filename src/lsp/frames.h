#pragma once
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "base/result.h"

namespace varpulis::lsp {

/// Messages as they stand in a stream of bytes: `Content-Length: 12`, an empty line, the message.
class Frames {
 public:
  static constexpr std::size_t bytes_max = 64U << 20U;

  void add(std::string_view bytes) { bytes_ += bytes; }
  /// The next whole message; none: more bytes are needed. An error: the other side does not speak the protocol.
  [[nodiscard]] Result<std::optional<std::string>> next();
  [[nodiscard]] static std::string framed(std::string_view message) { return fmt::format("Content-Length: {}\r\n\r\n{}", message.size(), message); }

 private:
  std::string bytes_;
};

}  // namespace varpulis::lsp
