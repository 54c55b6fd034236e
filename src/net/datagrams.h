#pragma once
// Datagrams to one place, by UDP.
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "net/address.h"
#include "net/loop.h"

namespace varpulis::net {

/// Made, used and destroyed on the network thread.
class Datagrams {
 public:
  /// Looks for the place, and then calls `ready` with a cause why there is no way to it, or with an empty text.
  Datagrams(Loop& loop, const Address& to, std::function<void(const std::string& cause)> ready);
  ~Datagrams();  // no call comes after it
  Datagrams(const Datagrams&) = delete;
  Datagrams& operator=(const Datagrams&) = delete;

  /// Once it is ready. Returns why it did not leave; empty: it did, and its arrival is not confirmed.
  [[nodiscard]] std::string send(std::string_view datagram);

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace varpulis::net
