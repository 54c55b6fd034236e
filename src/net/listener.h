#pragma once
// Where others connect to us.
#include <functional>
#include <memory>
#include <string>

#include "base/result.h"
#include "net/address.h"
#include "net/loop.h"

namespace varpulis::net {

struct Accepted;  // for Connection

/// Whether only this machine can connect to the address. Errors: it is none.
[[nodiscard]] Result<bool> is_loopback(const std::string& host);

class Listener {
 public:
  /// Takes the address: `localhost` or numbers; port 0 is any free one, and `tls` names our certificate. With a
  /// `ca_file`, clients need a certificate of an authority in it. Any thread. Errors: it is taken, it is not of this
  /// machine, a file cannot be read.
  [[nodiscard]] static Result<std::unique_ptr<Listener>> open(Loop& loop, const Address& address);
  ~Listener();  // on the network thread, if it was started
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  [[nodiscard]] std::uint16_t port() const;
  /// On the network thread, as are the calls of `accept`.
  void start(std::function<void(std::shared_ptr<Accepted>)> accept);
  /// Gives the address back. On the network thread.
  void stop();
  /// Reads the files of `tls` again, for connections that are made from now on. Any thread. Errors: one cannot be read; then what was stays.
  [[nodiscard]] Result<void> renew_certificate();

 private:
  struct State;
  explicit Listener(std::shared_ptr<State> state);
  std::shared_ptr<State> state_;
};

}  // namespace varpulis::net
