// The input serves as the frames of either side, as a message that must survive fragmentation, and as a handshake.
#include <array>
#include <bit>
#include <vector>

#include "base/assert.h"
#include "net/http_request_reader.h"
#include "net/websocket_frames.h"
#include "net/websocket_handshake.h"

namespace varpulis::net {
namespace {

using Kind = WebSocketEvent::Kind;

struct Event {
  Kind kind = Kind::none;
  std::string payload;
  std::uint16_t code = 0;
  bool operator==(const Event&) const = default;
};

/// Decodes code points (RFC 3629), so that it shares no logic with Utf8Check.
bool is_valid_utf8(std::string_view text) {
  constexpr std::array<unsigned, 5> least_by_length = {0, 0, 0x80, 0x800, 0x10000};
  for (std::size_t at = 0; at < text.size();) {
    const auto first = static_cast<unsigned char>(text[at++]);
    const auto length = static_cast<std::size_t>(std::countl_one(first));
    if (length == 1 || length > 4) return false;
    unsigned point = first & (0x7fU >> length);
    for (std::size_t i = 1; i < length; ++i) {
      if (at == text.size() || (static_cast<unsigned char>(text[at]) & 0xc0U) != 0x80) return false;
      point = point << 6U | (static_cast<unsigned char>(text[at++]) & 0x3fU);
    }
    if (point < least_by_length[length] || point > 0x10ffff || (point >= 0xd800 && point <= 0xdfff)) return false;
  }
  return true;
}

std::vector<Event> read_events(std::string_view bytes, WebSocketReader::Options options, std::size_t chunk_bytes) {
  WebSocketReader reader(options);
  std::vector<Event> events;
  for (std::size_t at = 0; at < bytes.size(); at += chunk_bytes) {
    std::string_view chunk = bytes.substr(at, chunk_bytes);
    for (WebSocketEvent event = reader.read(chunk); event.kind != Kind::none; event = reader.read(chunk)) {
      events.push_back({event.kind, std::string(event.payload), event.code});
      if (event.kind == Kind::close || event.kind == Kind::broken) return events;
    }
    VARPULIS_ASSERT(chunk.empty());
  }
  return events;
}

void check_frames(std::string_view input, WebSocketReader::Options options) {
  const std::vector<Event> events = read_events(input, options, input.size());
  for (const std::size_t chunk_bytes : {1U, 11U}) VARPULIS_ASSERT(read_events(input, options, chunk_bytes) == events);
  for (const Event& event : events) {
    const bool is_message = event.kind == Kind::text || event.kind == Kind::binary;
    VARPULIS_ASSERT(event.payload.size() <= (is_message ? options.message_bytes_max : 125));
    if (options.checks_text && (event.kind == Kind::text || event.kind == Kind::close))
      VARPULIS_ASSERT(is_valid_utf8(event.payload));
  }
}

std::string client_frame(WebSocketFrame kind, std::string_view payload) {
  constexpr std::string_view mask = "\x37\xfa\x21\x3d";
  std::string frame = websocket_head(kind, payload.size(), true).append(mask);
  for (std::size_t i = 0; i < payload.size(); ++i) frame += static_cast<char>(payload[i] ^ mask[i % mask.size()]);
  return frame;
}

void check_round_trip(std::string_view message, WebSocketFrame kind) {
  std::string bytes = client_frame(kind, message.substr(0, message.size() / 3));
  bytes[0] = static_cast<char>(kind);  // clears FIN
  bytes += client_frame(WebSocketFrame::ping, "\xff");
  bytes += client_frame(WebSocketFrame::continuation, message.substr(message.size() / 3));
  const std::vector<Event> events = read_events(bytes, {.message_bytes_max = message.size()}, 29);
  const bool is_text = kind == WebSocketFrame::text;
  if (is_text && !is_valid_utf8(message)) {
    VARPULIS_ASSERT(!events.empty() && events.back().code == websocket_code::no_utf8);
    return;
  }
  const std::vector<Event> expected = {{Kind::ping, "\xff"},
                                       {is_text ? Kind::text : Kind::binary, std::string(message)}};
  VARPULIS_ASSERT(events == expected);
  if (message.empty()) return;
  const std::vector<Event> limited = read_events(bytes, {.message_bytes_max = message.size() - 1}, 29);
  VARPULIS_ASSERT(!limited.empty() && limited.back().code == websocket_code::too_large);
}

void check_close_reason(std::string_view reason) {
  const std::string bytes = client_frame(WebSocketFrame::close, websocket_end(websocket_code::normal, reason));
  const std::vector<Event> events = read_events(bytes, {.checks_text = is_valid_utf8(reason)}, bytes.size());
  VARPULIS_ASSERT(events.size() == 1 && events[0].kind == Kind::close && reason.starts_with(events[0].payload));
}

void check_handshake(std::string_view input) {
  HttpRequestReader reader(1024);
  std::optional<HttpAnswer> refusal;
  VARPULIS_ASSERT(reader.read(input, refusal) <= input.size());
  if (refusal || !reader.has_headers()) return;
  const HttpRequest request = reader.request();
  if (!asks_for_websocket(request) || refuse_handshake(request)) return;
  const std::string_view key = request.headers["Sec-WebSocket-Key"];
  VARPULIS_ASSERT(input.starts_with("GET ") && key.size() == 24 && websocket_accept(key).size() == 28);
}

void check_websocket(std::string_view input) {
  for (const bool is_masked : {false, true}) {
    check_frames(input, {.is_masked = is_masked});
    check_frames(input, {.is_masked = is_masked, .message_bytes_max = 16, .checks_text = false});
  }
  check_round_trip(input, WebSocketFrame::text);
  check_round_trip(input, WebSocketFrame::binary);
  check_close_reason(input);
  check_handshake(input);
}

}  // namespace
}  // namespace varpulis::net

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  varpulis::net::check_websocket({reinterpret_cast<const char*>(bytes), size});
  return 0;
}
