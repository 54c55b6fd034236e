#pragma once
// Where datagrams come in, by UDP.
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "net/address.h"
#include "net/loop.h"

namespace varpulis::net {

class DatagramListener {
 public:
  /// Takes the address, as Listener::open() does. Any thread.
  [[nodiscard]] static Result<std::unique_ptr<DatagramListener>> open(Loop& loop, const Address& address);
  ~DatagramListener();  // on the network thread, if it was started
  DatagramListener(const DatagramListener&) = delete;
  DatagramListener& operator=(const DatagramListener&) = delete;

  [[nodiscard]] std::uint16_t port() const;
  /// On the network thread, as are the calls of `take`, with the sender's address.
  void start(std::function<void(std::string_view datagram, const std::string& from)> take);
  /// Whether to take in what comes. Meanwhile the system keeps some, and drops the others.
  void set_reading(bool is_reading);

 private:
  struct State;
  explicit DatagramListener(std::shared_ptr<State> state);
  std::shared_ptr<State> state_;
};

}  // namespace varpulis::net
