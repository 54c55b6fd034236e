#pragma once
// A connection by the WebSocket protocol (RFC 6455), on the side of the client.
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "net/address.h"
#include "net/loop.h"

namespace varpulis::net {

/// Made, used and destroyed on the network thread.
class WebSocket {
 public:
  /// Called on the network thread.
  class Events {
   public:
    virtual void opened() = 0;
    /// After opened(): bytes have arrived, or are waiting to be read.
    virtual void heard() {}
    /// Text or bytes, as one message.
    virtual void received(std::string_view message) = 0;
    /// The other side has everything that was sent before mark(number).
    virtual void reached(std::uint64_t number) = 0;
    /// The last event, which alone may destroy the WebSocket. The cause is a sentence for users.
    virtual void closed(const std::string& cause) = 0;

   protected:
    ~Events() = default;
  };

  /// Begins to connect. `target` is path and query, `headers` are further ones, each with its line end, `Host` among them. `events` outlives it.
  WebSocket(Loop& loop, Address server, std::string_view target, std::string_view headers, std::chrono::milliseconds timeout, Events& events);
  ~WebSocket();
  WebSocket(const WebSocket&) = delete;
  WebSocket& operator=(const WebSocket&) = delete;

  /// After opened(). A message of text.
  void send(std::string_view text);
  /// Asks the other side to say that it has come so far.
  void mark(std::uint64_t number);
  /// After opened(). Events::heard() follows if the server responds.
  void ping();
  /// Whether to take in what comes.
  void set_reading(bool is_reading);

 private:
  struct Work;
  std::unique_ptr<Work> work_;
};

}  // namespace varpulis::net
