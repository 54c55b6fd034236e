#pragma once
// Parses what a NATS server sends to a client. It has no state and does no I/O.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace varpulis::net {

inline constexpr std::size_t nats_line_bytes_max = 64 << 10, nats_message_bytes_max = 128 << 20;

struct NatsMessage {
  int status = 0;            // from the first header line; 0: none
  std::string_view headers;  // lines
  std::string_view body;

  /// Empty if the header is absent.
  [[nodiscard]] std::string_view header(std::string_view name) const;
  bool operator==(const NatsMessage&) const = default;
};

/// Its views point into the parsed bytes.
struct NatsFrame {
  enum class Kind : std::uint8_t { partial_line, partial_message, invalid, info, ping, pong, error, message, other };
  Kind kind = Kind::partial_line;
  std::size_t size = 0;        // bytes consumed; 0 if the frame is partial or invalid
  std::string_view text = {};  // the rest of an `info` or `error` line, or the subject of a message
  std::uint64_t subscription = 0;
  NatsMessage message = {};

  bool operator==(const NatsFrame&) const = default;
};

/// The first frame of `bytes`, which may end anywhere.
[[nodiscard]] NatsFrame parse_nats_frame(std::string_view bytes);

struct NatsInfo {
  std::string version = "unknown";
  std::pair<unsigned, unsigned> major_minor;
  std::optional<std::size_t> payload_bytes_max;
  bool requires_tls = false;
};

/// Members that are absent or malformed keep their defaults.
[[nodiscard]] NatsInfo parse_nats_info(std::string_view json);

}  // namespace varpulis::net
