#include "net/websocket_frames.h"

#include <algorithm>

namespace varpulis::net {
namespace {

constexpr std::size_t control_bytes_max = 125;
constexpr unsigned two_bytes = 126, eight_bytes = 127;  // in place of a length: how many follow
constexpr std::size_t mask_bytes = 4;

WebSocketEvent broken(std::uint16_t code, std::string_view why) { return {.kind = WebSocketEvent::Kind::broken, .payload = why, .code = code}; }

bool is_known(WebSocketFrame kind) {
  return kind <= WebSocketFrame::binary || (kind >= WebSocketFrame::close && kind <= WebSocketFrame::pong);
}

/// Whether it may stand in a frame: defined by the protocol or its registry, or free for all.
bool is_sendable(unsigned code) {
  return (code >= 1000 && code <= 1014 && code != 1004 && code != 1005 && code != 1006) || (code >= 3000 && code <= 4999);
}

}  // namespace

std::size_t WebSocketReader::header_size() const {
  const unsigned size = header_[1] & 0x7fU;
  return 2 + (size == two_bytes ? 2U : size == eight_bytes ? 8U : 0U) + (options_.is_masked ? mask_bytes : 0);
}

WebSocketEvent WebSocketReader::read(std::string_view& bytes) {
  if (std::exchange(is_told_, false)) {
    // A long message is rarely followed by many of its kind.
    if (message_.capacity() > (std::size_t{64} << 10U)) std::string().swap(message_);
    message_.clear();
  }
  while (true) {
    while (!has_header_) {
      if (header_read_ >= 2 && header_read_ == header_size()) {
        has_header_ = true;
        if (const WebSocketEvent wrong = begin_frame(); wrong.kind != WebSocketEvent::Kind::none) return wrong;
      } else {
        if (bytes.empty()) return {};
        header_[header_read_++] = static_cast<unsigned char>(bytes.front());
        bytes.remove_prefix(1);
      }
    }
    if (!take_payload(bytes)) return broken(websocket_code::no_utf8, "text message is not valid UTF-8");
    if (left_ > 0) return {};
    has_header_ = false;
    header_read_ = 0;
    if (const WebSocketEvent event = end_frame(); event.kind != WebSocketEvent::Kind::none) return event;
  }
}

WebSocketEvent WebSocketReader::begin_frame() {
  const auto wrong = [](std::string_view why) { return broken(websocket_code::protocol_error, why); };
  if ((header_[0] & 0x70U) != 0) return wrong("reserved bits are set, but no extension was negotiated");
  if (!is_known(kind())) return wrong("unknown frame opcode");
  if (((header_[1] & 0x80U) != 0) != options_.is_masked)
    return wrong(options_.is_masked ? "client frame is not masked" : "server frame must not be masked");
  left_ = header_[1] & 0x7fU;
  if (left_ >= two_bytes) {
    const std::size_t bytes = left_ == two_bytes ? 2 : 8;
    left_ = 0;
    for (std::size_t i = 0; i < bytes; ++i) left_ = left_ << 8U | header_[2 + i];
  }
  mask_at_ = 0;
  if (is_control()) {
    control_.clear();
    if (!is_last() || left_ > control_bytes_max) return wrong("control frame is fragmented or exceeds 125 bytes");
    return {};
  }
  if ((kind() == WebSocketFrame::continuation) == (message_kind_ == WebSocketFrame::continuation)) {
    return wrong(kind() == WebSocketFrame::continuation ? "unexpected continuation frame"
                                                        : "new message started before the previous one was complete");
  }
  if (left_ > options_.message_bytes_max || message_.size() + left_ > options_.message_bytes_max) {
    return broken(websocket_code::too_large, "the message is too large");
  }
  if (kind() != WebSocketFrame::continuation) {
    message_kind_ = kind();
    text_ = {};
  }
  return {};
}

/// False: it is no text.
bool WebSocketReader::take_payload(std::string_view& bytes) {
  const std::size_t size = std::min<std::uint64_t>(left_, bytes.size());
  std::string& to = is_control() ? control_ : message_;
  const std::size_t before = to.size();
  to += bytes.substr(0, size);
  bytes.remove_prefix(size);
  left_ -= size;
  if (options_.is_masked) {
    const unsigned char* const mask = header_.data() + header_size() - mask_bytes;
    for (std::size_t i = before; i < to.size(); ++i) to[i] = static_cast<char>(static_cast<unsigned char>(to[i]) ^ mask[mask_at_++ % mask_bytes]);
  }
  const bool is_text = !is_control() && message_kind_ == WebSocketFrame::text && options_.checks_text;
  return !is_text || text_.add(std::string_view(to).substr(before));
}

WebSocketEvent WebSocketReader::end_frame() {
  using Kind = WebSocketEvent::Kind;
  if (kind() == WebSocketFrame::ping) return {.kind = Kind::ping, .payload = control_};
  if (kind() == WebSocketFrame::pong) return {.kind = Kind::pong, .payload = control_};
  if (kind() == WebSocketFrame::close) return end_connection();
  if (!is_last()) return {};
  if (!text_.is_complete()) return broken(websocket_code::no_utf8, "text message ends with a truncated UTF-8 sequence");
  is_told_ = true;
  const bool is_text = std::exchange(message_kind_, WebSocketFrame::continuation) == WebSocketFrame::text;
  return {.kind = is_text ? Kind::text : Kind::binary, .payload = message_};
}

WebSocketEvent WebSocketReader::end_connection() const {
  if (control_.empty()) return {.kind = WebSocketEvent::Kind::close, .payload = {}, .code = websocket_code::none};
  if (control_.size() == 1) return broken(websocket_code::protocol_error, "truncated close code");
  const unsigned code = static_cast<unsigned char>(control_[0]) * 256U + static_cast<unsigned char>(control_[1]);
  const std::string_view why = std::string_view(control_).substr(2);
  if (!is_sendable(code)) return broken(websocket_code::protocol_error, "invalid close code");
  if (Utf8Check text; options_.checks_text && (!text.add(why) || !text.is_complete()))
    return broken(websocket_code::no_utf8, "close reason is not valid UTF-8");
  return {.kind = WebSocketEvent::Kind::close, .payload = why, .code = static_cast<std::uint16_t>(code)};
}

std::string websocket_head(WebSocketFrame kind, std::size_t size, bool is_masked) {
  std::string head;
  head += static_cast<char>(0x80U | static_cast<unsigned>(kind));
  const std::size_t length_bytes = size < two_bytes ? 0 : size <= UINT16_MAX ? 2 : 8;
  head += static_cast<char>((is_masked ? 0x80U : 0U) | (length_bytes == 0 ? size : length_bytes == 2 ? two_bytes : eight_bytes));
  for (std::size_t i = length_bytes; i-- > 0;) head += static_cast<char>(size >> (8 * i) & 0xffU);
  return head;
}

std::string websocket_end(std::uint16_t code, std::string_view why) {
  if (code == websocket_code::none) return {};
  std::size_t size = std::min(why.size(), control_bytes_max - 2);
  while (size < why.size() && size > 0 && (static_cast<unsigned char>(why[size]) & 0xc0U) == 0x80U) --size;  // no character is cut
  std::string payload{static_cast<char>(code >> 8U), static_cast<char>(code & 0xffU)};
  payload += why.substr(0, size);
  return payload;
}

}  // namespace varpulis::net
