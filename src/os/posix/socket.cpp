#include "os/socket.h"

#include <algorithm>

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include "os/posix/native.h"

#ifndef TCP_KEEPIDLE
#define TCP_KEEPIDLE TCP_KEEPALIVE  // its name on macOS
#endif

namespace varpulis::os {

std::string numeric_host(SocketAddress address) {
  char text[NI_MAXHOST] = {};
  const int error = ::getnameinfo(static_cast<const sockaddr*>(address.data), static_cast<socklen_t>(address.size),
                                  text, sizeof text, nullptr, 0, NI_NUMERICHOST);
  return error == 0 ? text : "";
}

std::vector<std::string> resolve(const std::string& host, std::string& cause) {
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_socktype = SOCK_STREAM;
  if (const int error = ::getaddrinfo(host.c_str(), nullptr, &wanted, &found))
    cause = host + ": " + ::gai_strerror(error);
  std::vector<std::string> numbers;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next)
    numbers.push_back(numeric_host({each->ai_addr, each->ai_addrlen}));
  if (found != nullptr) ::freeaddrinfo(found);
  return numbers;
}

std::error_code start_connect(Socket socket, SocketAddress address) {
  const int result = ::connect(static_cast<int>(socket), static_cast<const sockaddr*>(address.data),
                               static_cast<socklen_t>(address.size));
  return result == 0 || errno == EINPROGRESS ? std::error_code() : last_error();
}

void set_keepalive_timing(Socket socket, int idle_seconds, int interval_seconds, int probes) {
  ::setsockopt(static_cast<int>(socket), IPPROTO_TCP, TCP_KEEPIDLE, &idle_seconds, sizeof idle_seconds);
  ::setsockopt(static_cast<int>(socket), IPPROTO_TCP, TCP_KEEPINTVL, &interval_seconds, sizeof interval_seconds);
  ::setsockopt(static_cast<int>(socket), IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
}

std::error_code wait_for(Socket socket, Readiness readiness, std::int64_t timeout_ms) {
  const short events = readiness == Readiness::readable ? POLLIN : POLLOUT;
  pollfd waited{.fd = static_cast<int>(socket), .events = events, .revents = 0};
  const int count = ::poll(&waited, 1, static_cast<int>(std::clamp<std::int64_t>(timeout_ms, 0, INT32_MAX)));
  return count == 0 ? std::make_error_code(std::errc::timed_out) : error_of(count);
}

}  // namespace varpulis::os
