#include "net/nats_protocol.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace varpulis::net {
namespace {

using NatsKind = NatsFrame::Kind;

constexpr std::string_view nats_line_end = "\r\n";

/// Removes the leading digits and the separator after them. Returns 0 if there are none.
template <typename Number>
Number take_nats_number(std::string_view& text) {
  Number number = 0;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
  text.remove_prefix(std::min(text.size(), static_cast<std::size_t>(end - text.data()) + 1));
  return number;
}

/// Removes the last argument, which must be a size within the limit.
std::optional<std::size_t> take_nats_size(std::string_view& arguments) {
  const std::size_t blank = arguments.rfind(' ');
  if (blank == std::string_view::npos) return std::nullopt;
  const char* const end = arguments.data() + arguments.size();
  std::size_t size = 0;
  const auto parsed = std::from_chars(arguments.data() + blank + 1, end, size);
  if (parsed.ec != std::errc() || parsed.ptr != end || size > nats_message_bytes_max) return std::nullopt;
  arguments = arguments.substr(0, blank);
  return size;
}

int nats_status(std::string_view headers) {
  constexpr std::string_view prefix = "NATS/1.0 ";
  if (!headers.starts_with(prefix)) return 0;
  headers.remove_prefix(prefix.size());
  return take_nats_number<int>(headers);
}

/// `line` is `MSG subject sid [reply] size` or `HMSG subject sid [reply] header-size size`, and `rest` follows it.
NatsFrame parse_nats_message(std::string_view line, std::string_view rest) {
  std::string_view arguments = line.substr(line.find(' ') + 1);
  const std::optional<std::size_t> size = take_nats_size(arguments);
  const std::optional<std::size_t> header_size = line.starts_with('H') ? take_nats_size(arguments) : std::size_t{0};
  const std::size_t blank = arguments.find(' ');
  if (!size || !header_size || *header_size > *size || blank == std::string_view::npos)
    return {.kind = NatsKind::invalid};
  if (rest.size() < *size + nats_line_end.size()) return {.kind = NatsKind::partial_message};
  if (!rest.substr(*size).starts_with(nats_line_end)) return {.kind = NatsKind::invalid};
  const std::string_view headers = rest.substr(0, *header_size), body = rest.substr(*header_size, *size - *header_size);
  std::string_view subscription = arguments.substr(blank + 1);
  return {.kind = NatsKind::message,
          .size = line.size() + *size + 2 * nats_line_end.size(),
          .text = arguments.substr(0, blank),
          .subscription = take_nats_number<std::uint64_t>(subscription),
          .message = {.status = nats_status(headers), .headers = headers, .body = body}};
}

}  // namespace

std::string_view NatsMessage::header(std::string_view name) const {
  const std::size_t at = headers.find(fmt::format("\n{}: ", name));
  if (at == std::string_view::npos) return {};
  const std::string_view rest = headers.substr(at + name.size() + 3);
  return rest.substr(0, rest.find('\r'));
}

NatsFrame parse_nats_frame(std::string_view bytes) {
  constexpr std::size_t window = nats_line_bytes_max + nats_line_end.size();
  const std::size_t end = bytes.substr(0, window).find(nats_line_end);
  if (end == std::string_view::npos)
    return {.kind = bytes.size() < window ? NatsKind::partial_line : NatsKind::invalid};
  const std::string_view line = bytes.substr(0, end);
  const std::size_t size = end + nats_line_end.size();
  if (line.starts_with("MSG ") || line.starts_with("HMSG ")) return parse_nats_message(line, bytes.substr(size));
  if (line.starts_with("INFO ")) return {.kind = NatsKind::info, .size = size, .text = line.substr(5)};
  if (line.starts_with("-ERR")) return {.kind = NatsKind::error, .size = size, .text = line.substr(4)};
  if (line == "PING") return {.kind = NatsKind::ping, .size = size};
  return {.kind = line == "PONG" ? NatsKind::pong : NatsKind::other, .size = size};
}

NatsInfo parse_nats_info(std::string_view json) {
  const nlohmann::json members = nlohmann::json::parse(json, nullptr, false);
  NatsInfo info;
  if (members.contains("version") && members["version"].is_string())
    info.version = members["version"].get<std::string>();
  std::string_view version = info.version;
  info.major_minor.first = take_nats_number<unsigned>(version);
  info.major_minor.second = take_nats_number<unsigned>(version);
  if (members.contains("max_payload") && members["max_payload"].is_number_unsigned())
    info.payload_bytes_max = members["max_payload"].get<std::size_t>();
  info.requires_tls = members.contains("tls_required") && members["tls_required"] == true;
  return info;
}

}  // namespace varpulis::net
