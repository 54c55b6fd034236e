#pragma once
// How a request of HTTP becomes a WebSocket.
#include <optional>
#include <string>
#include <string_view>

#include "net/http_server.h"

namespace varpulis::net {

/// What a server answers to the `Sec-WebSocket-Key` of a client, so that no cache can have made the answer.
[[nodiscard]] std::string websocket_accept(std::string_view key);
/// Whether the request asks for a WebSocket.
[[nodiscard]] bool asks_for_websocket(const HttpRequest& request);
/// Why a request that asks for one cannot have it, from any client.
[[nodiscard]] std::optional<HttpAnswer> refuse_handshake(const HttpRequest& request);

}  // namespace varpulis::net
