#pragma once
// The message `inject_event` of a WebSocket.
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "server/body.h"

namespace varpulis::server {

struct SocketEvent {
  std::string type;  // as JSON
  std::string text;  // as programs take it, with the fields in the order of their names
};

/// Of any such message.
[[nodiscard]] Result<SocketEvent> socket_event_of(const Body& message);

/// The same event, without a document in between, where the message has plain names, texts and numbers. None: it has
/// more than that, or is another message.
[[nodiscard]] std::optional<SocketEvent> plain_socket_event(std::string_view message);

}  // namespace varpulis::server
