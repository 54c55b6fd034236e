#pragma once
// Which addresses the program may reach for which a part works.
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "client/lookup_abi.h"
#include "os/socket.h"

namespace varpulis::clients {

class Egress {
 public:
  explicit Egress(const varpulis_egress* table) : table_(table) {}
  /// A tenant's program: it may not use every address, nor any file of this process.
  [[nodiscard]] bool is_limited() const { return table_ != nullptr; }

  /// `text`: a numeric address of the host. False after saying why in `cause`.
  bool allows(std::string_view host, std::string_view text, std::string& cause) const {
    if (!is_limited()) return true;
    if (text.empty()) return false;
    const varpulis_take_text take = [](void* to, const char* data, std::size_t length) { static_cast<std::string*>(to)->assign(data, length); };
    return table_->allows(table_->rule, {host.data(), host.size()}, {text.data(), text.size()}, take, &cause);
  }

  /// The addresses of a host that may be reached, as numbers: to be connected to in place of the name, which could lead elsewhere the next time. None
  /// after saying why in `cause`.
  [[nodiscard]] std::vector<std::string> allowed(const std::string& host, std::string& cause) const {
    std::vector<std::string> numbers;
    if (host.empty()) cause = "`url` has no host. Hint: specify a host name or IP address";
    else numbers = os::resolve(host, cause);
    std::erase_if(numbers, [&](const std::string& number) { return number.empty() || !allows(host, number, cause); });
    return numbers;
  }

 private:
  const varpulis_egress* table_;
};

}  // namespace varpulis::clients
