#include "net/websocket_peer.h"

namespace varpulis::net {

void WebSocketPeer::read(std::string_view bytes) {
  using Kind = WebSocketEvent::Kind;
  has_heard_ = true;
  while (!is_over_) {
    const WebSocketEvent event = reader_.read(bytes);
    switch (event.kind) {
      case Kind::none: return;
      case Kind::text:
        if (!is_closing_) handler_.message(number_, event.payload);
        break;
      case Kind::binary:
        close(websocket_code::unsupported, "binary messages are not supported; send text messages");
        break;
      case Kind::ping:
        if (!is_closing_) put(WebSocketFrame::pong, event.payload);
        break;
      case Kind::pong: break;
      case Kind::close:
        close(event.code, {});
        is_over_ = true;
        break;
      case Kind::broken:
        close(event.code, event.payload);
        is_over_ = true;
        break;
    }
  }
}

void WebSocketPeer::send(std::string_view text) {
  if (!is_closing_) put(WebSocketFrame::text, text);
}

void WebSocketPeer::close(std::uint16_t code, std::string_view why) {
  if (std::exchange(is_closing_, true)) return;
  put(WebSocketFrame::close, websocket_end(code, why));
}

bool WebSocketPeer::beat() {
  // A client that is slow to take what it gets is there, and a question would wait behind the rest.
  const bool is_slow = out_.size() > 0;
  if (!has_heard_ && (is_slow ? !has_taken_ : has_asked_)) return false;
  has_asked_ = !is_slow;
  if (has_asked_) put(WebSocketFrame::ping, {});
  has_heard_ = has_taken_ = false;
  return true;
}

void WebSocketPeer::put(WebSocketFrame kind, std::string_view payload) {
  out_.add(websocket_head(kind, payload.size()));
  out_.add(payload);
}

}  // namespace varpulis::net
