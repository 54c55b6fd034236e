#include "net/websocket_handshake.h"

#include <openssl/sha.h>

#include <algorithm>
#include <array>

#include "base/base64.h"
#include "net/http_head.h"

namespace varpulis::net {
namespace {

constexpr std::size_t key_size = 24;  // 16 bytes in base64

bool equals(std::string_view text, std::string_view lower_case) {
  return std::ranges::equal(text, lower_case, {}, [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
}

/// Whether a list such as `keep-alive, Upgrade` has the word.
bool lists(std::string_view list, std::string_view word) {
  while (!list.empty()) {
    const std::size_t comma = std::min(list.find(','), list.size());
    std::string_view each = list.substr(0, comma);
    list.remove_prefix(std::min(comma + 1, list.size()));
    while (each.starts_with(' ') || each.starts_with('\t')) each.remove_prefix(1);
    while (each.ends_with(' ') || each.ends_with('\t')) each.remove_suffix(1);
    if (equals(each, word)) return true;
  }
  return false;
}

}  // namespace

std::string websocket_accept(std::string_view key) {
  const std::string text = std::string(key) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  ::SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  return to_base64({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

bool asks_for_websocket(const HttpRequest& request) {
  return request.method == "GET" && lists(request.headers["Connection"], "upgrade") && lists(request.headers["Upgrade"], "websocket");
}

std::optional<HttpAnswer> refuse_handshake(const HttpRequest& request) {
  if (request.headers["Sec-WebSocket-Version"] != "13")
    return http_refusal(426, "unsupported Sec-WebSocket-Version. Hint: use version 13",
                        "Sec-WebSocket-Version: 13\r\nUpgrade: websocket\r\n");
  const std::string_view key = request.headers["Sec-WebSocket-Key"];
  if (key.size() != key_size || !key.ends_with("=="))
    return http_refusal(400, "invalid Sec-WebSocket-Key. Hint: send 16 bytes, encoded in base64");
  return std::nullopt;
}

}  // namespace varpulis::net
