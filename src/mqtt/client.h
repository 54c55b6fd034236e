#pragma once
// A client of an MQTT broker that acknowledges a message only when it is told that the message is safe.
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret.h"
#include "net/address.h"
#include "net/loop.h"

namespace varpulis::mqtt {

using Tls = net::Tls;

/// What the broker publishes for us when we are gone without a word.
struct Will {
  std::string topic, payload;
  std::uint8_t qos = 0;
  bool retain = false;
};

struct ClientOptions {
  std::string host;
  std::uint16_t port = 1883;
  std::optional<Tls> tls;
  std::shared_ptr<const net::Egress> egress = nullptr;  // as net::Address::egress
  std::string client_id;                // empty: the broker gives one, and keeps no session
  std::string username;
  Secret password;
  int version = 4;                      // 4: MQTT 3.1.1, 5: MQTT 5
  bool keeps_session = false;           // the broker keeps what comes while we are away
  /// A later client is to know the messages with QoS 2 that come again: see ClientEvents::noted().
  bool notes_unreleased = false;
  std::chrono::seconds keep_alive{60};  // up to 65535; 0: none
  std::optional<Will> will;
  std::size_t unacknowledged_max = 20'000;  // received with QoS 1 and 2; 1 to 65535. Nothing is taken in beyond it
  std::chrono::milliseconds connect_limit{20'000};                // until an attempt has to have succeeded
  std::chrono::milliseconds retry_min{1'000}, retry_max{30'000};  // from one attempt to the next, longer each time
  std::size_t outgoing_max_bytes = std::size_t{16} << 20;         // what publish() takes before the broker has it
  /// ns since some moment. With it a dense stream is read in larger pieces (gathering.h), unless it comes over TLS.
  std::function<std::int64_t()> now = nullptr;
};

/// Filters are checked by check_filter() (topic_filter.h).
struct Subscription {
  std::string filter;
  std::uint8_t qos = 1;
};

struct Message {
  std::string_view topic, payload;
  std::uint8_t qos = 0;
  bool retained = false;  // the broker had kept it for newcomers
  bool repeated = false;  // it may have come before
  std::uint16_t id = 0;   // of its packet, with QoS 1 and 2
};

/// Called on the network thread; must not block, and must not destroy the Client.
class ClientEvents {
 public:
  /// Connected, and subscribed to everything. Without a session the broker has kept nothing for us.
  virtual void connected(bool session_present) = 0;
  /// The connection is lost, or an attempt failed. `cause` is a sentence for users.
  virtual void disconnected(const std::string& cause, std::chrono::milliseconds retry_in) = 0;
  /// After connected(): bytes have arrived from the broker, or are waiting to be read.
  virtual void heard() {}
  /// All that one read brought; the views end with the call. Each message takes the next number, from 1 for the life of the Client.
  virtual void received(std::span<const Message> messages) = 0;
  /// With ClientOptions::notes_unreleased, before received(), which then may have no message: the identifiers of the
  /// messages with QoS 2 that the broker has not released, as a text for Client::start().
  virtual void noted(const std::string& /*unreleased*/) {}
  /// The broker has all publications up to this one, but for those that were refused. With QoS 0: they were sent.
  virtual void published(std::uint64_t number) = 0;
  /// This publication will never arrive: the broker does not take it, or it cannot be sent. published() counts it as done.
  virtual void refused(std::uint64_t number, const std::string& payload, const std::string& cause) = 0;
  /// The connection stands, but does not do all that was asked for: a sentence for users.
  virtual void warned(const std::string& what) = 0;

  virtual ~ClientEvents() = default;
};

/// Connects again for ever. If the broker keeps the session, what was received with QoS 1 and not acknowledged when a connection is lost comes
/// again and takes new numbers; with QoS 2 it does not. What was published and not confirmed is sent again.
class Client {
 public:
  /// `loop` and `events` outlive the Client.
  Client(net::Loop& loop, ClientOptions options, std::vector<Subscription> subscriptions, ClientEvents& events);
  /// Sends acknowledgements and publications that can go at once, and says good-bye; waits for half a second at most. No event comes after it.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  /// `unreleased`: the last text of ClientEvents::noted() that an earlier client has kept with its messages.
  void start(std::string unreleased = {});

  // The following can be called on any thread.

  /// All received messages up to this one are safe.
  void acknowledge(std::uint64_t number);
  /// So many calls of ClientEvents::received() are safe, with what was noted before them.
  void acknowledge_reads(std::uint64_t reads);
  /// Back-pressure: after pause() no message is taken in, and the broker has to wait; what is being handed over still comes. Confirmations of
  /// publications that are behind a message wait with it. The connection stays.
  void pause();
  void resume();
  /// ClientEvents::heard() follows if the broker responds. Does nothing without a connection.
  void ping();
  /// The number of the publication, from 1; none: there is no room until published() comes.
  [[nodiscard]] std::optional<std::uint64_t> publish(std::string_view topic, std::string_view payload, std::uint8_t qos,
                                                     bool retain);
  [[nodiscard]] bool is_connected() const;
  /// For statistics: "connected to 127.0.0.1:1883", "waiting 4 s: ..." with the cause.
  [[nodiscard]] std::string state() const;

 private:
  class Work;
  net::Loop& loop_;
  std::shared_ptr<Work> work_;
};

}  // namespace varpulis::mqtt
