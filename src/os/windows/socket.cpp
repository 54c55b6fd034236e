#include "os/socket.h"

#include <algorithm>

#include "os/windows/sdk.h"

namespace varpulis::os {

void start_sockets() {
  WSADATA details;
  [[maybe_unused]] static const int started = ::WSAStartup(MAKEWORD(2, 2), &details);  // later calls report a failure
}

std::string numeric_host(SocketAddress address) {
  start_sockets();
  char text[NI_MAXHOST] = {};
  const int error = ::getnameinfo(static_cast<const sockaddr*>(address.data), static_cast<socklen_t>(address.size),
                                  text, sizeof text, nullptr, 0, NI_NUMERICHOST);
  return error == 0 ? text : "";
}

std::vector<std::string> resolve(const std::string& host, std::string& cause) {
  start_sockets();
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_socktype = SOCK_STREAM;
  if (const int error = ::getaddrinfo(host.c_str(), nullptr, &wanted, &found))
    cause = host + ": " + std::system_category().message(error);
  std::vector<std::string> numbers;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next)
    numbers.push_back(numeric_host({each->ai_addr, each->ai_addrlen}));
  if (found != nullptr) ::freeaddrinfo(found);
  return numbers;
}

Socket open_socket(int family, int type, int protocol) {
  start_sockets();
  return static_cast<Socket>(
      ::WSASocketW(family, type, protocol, nullptr, 0, WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT));
}

std::error_code start_connect(Socket socket, SocketAddress address) {
  const int result = ::connect(static_cast<SOCKET>(socket), static_cast<const sockaddr*>(address.data),
                               static_cast<int>(address.size));
  const int code = ::WSAGetLastError();
  return {result == 0 || code == WSAEWOULDBLOCK ? 0 : code, std::system_category()};
}

void set_keepalive_timing(Socket socket, int idle_seconds, int interval_seconds, int probes) {
  constexpr int keep_idle = 3, keep_count = 16, keep_interval = 17;  // older SDKs lack TCP_KEEPIDLE and the others
  const auto set = [socket](int option, int value) {
    ::setsockopt(static_cast<SOCKET>(socket), IPPROTO_TCP, option, reinterpret_cast<const char*>(&value), sizeof value);
  };
  set(keep_idle, idle_seconds);
  set(keep_interval, interval_seconds);
  set(keep_count, probes);
}

std::error_code wait_for(Socket socket, Readiness readiness, std::int64_t timeout_ms) {
  const short events = readiness == Readiness::readable ? POLLRDNORM : POLLWRNORM;
  WSAPOLLFD waited{.fd = static_cast<SOCKET>(socket), .events = events, .revents = 0};
  const int count = ::WSAPoll(&waited, 1, static_cast<int>(std::clamp<std::int64_t>(timeout_ms, 0, INT32_MAX)));
  if (count == 0) return std::make_error_code(std::errc::timed_out);
  return {count > 0 ? 0 : ::WSAGetLastError(), std::system_category()};
}

}  // namespace varpulis::os
