#pragma once
#include <string>
#include <string_view>

#include <fmt/format.h>

namespace varpulis::server {

/// Where pages keep the token of the signed-in user. Scripts can't read it, and other sites can't have it sent.
inline constexpr std::string_view session_cookie = "varpulis_session";

/// The header of an answer that sets it. An empty token takes it away.
[[nodiscard]] inline std::string set_session_cookie(std::string_view token) {
  return fmt::format("Set-Cookie: {}={}; Path=/; HttpOnly; Secure; SameSite=Strict{}\r\n", session_cookie, token, token.empty() ? "; Max-Age=0" : "");
}

}  // namespace varpulis::server
