#pragma once
// Which addresses the program may reach for which a part works.
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <netdb.h>
#include <sys/socket.h>

#include "client/lookup_abi.h"

namespace varpulis::clients {

class Egress {
 public:
  explicit Egress(const varpulis_egress* table) : table_(table) {}
  /// A tenant's program: it may not use every address, nor any file of this process.
  [[nodiscard]] bool is_limited() const { return table_ != nullptr; }

  /// False after saying why in `cause`.
  bool allows(std::string_view host, const sockaddr* address, socklen_t size, std::string& cause) const {
    char number[NI_MAXHOST] = {};
    if (!is_limited()) return true;
    if (::getnameinfo(address, size, number, sizeof number, nullptr, 0, NI_NUMERICHOST) != 0) return false;
    const std::string_view text(number);
    const varpulis_take_text take = [](void* to, const char* data, std::size_t length) { static_cast<std::string*>(to)->assign(data, length); };
    return table_->allows(table_->rule, {host.data(), host.size()}, {text.data(), text.size()}, take, &cause);
  }

  /// The addresses of a host that may be reached, as numbers: to be connected to in place of the name, which could lead elsewhere the next time. None
  /// after saying why in `cause`.
  [[nodiscard]] std::vector<std::string> allowed(const std::string& host, std::string& cause) const {
    addrinfo wanted{};
    wanted.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (host.empty()) cause = "`url` names no host";
    else if (const int error = ::getaddrinfo(host.c_str(), nullptr, &wanted, &found); error != 0) cause = host + ": " + ::gai_strerror(error);
    const std::unique_ptr<addrinfo, Free> owner(found);
    std::vector<std::string> numbers;
    for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
      char number[NI_MAXHOST] = {};
      if (!allows(host, each->ai_addr, each->ai_addrlen, cause)) continue;
      if (::getnameinfo(each->ai_addr, each->ai_addrlen, number, sizeof number, nullptr, 0, NI_NUMERICHOST) == 0) numbers.emplace_back(number);
    }
    return numbers;
  }

 private:
  struct Free {
    void operator()(addrinfo* list) const { ::freeaddrinfo(list); }
  };
  const varpulis_egress* table_;
};

}  // namespace varpulis::clients
