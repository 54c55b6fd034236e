#pragma once
// Requests to NATS and their replies: as much of its client protocol as JetStream needs.
#include <atomic>
#include <chrono>
#include <map>

#include "base/result.h"
#include "base/secret.h"
#include "net/connection.h"
#include "net/nats_protocol.h"
#include "net/timer.h"

namespace varpulis::cluster {

struct NatsServer {
  net::Address address;  // with `tls` where the connection has to be encrypted
  std::string user = {};
  Secret password = {};           // a token if there is no user
  std::string certified_as = {};  // the name in its certificate; empty: its host

  /// `nats://user:password@host:4222`, or `tls://`; the host may be empty. Errors never quote the URL.
  [[nodiscard]] static Result<NatsServer> of(std::string_view url);
};

/// Made, used and destroyed on the network thread, but for what says otherwise. It connects again for ever, to one server
/// after the other.
class NatsClient final : net::Connection::Events {
 public:
  static constexpr std::chrono::milliseconds patience{2'000};  // for a reply

  using Reply = net::NatsMessage;
  /// Gets each reply, and says whether it was the last one; or why none comes, which is the last.
  using Hear = std::function<bool(const Result<Reply>& reply)>;

  /// `loop` outlives it. `inbox`: a word that no other client has.
  NatsClient(net::Loop& loop, std::vector<NatsServer> servers, std::string inbox);
  /// Requests that are under way fail.
  ~NatsClient();
  NatsClient(const NatsClient&) = delete;
  NatsClient& operator=(const NatsClient&) = delete;

  /// Without a connection it waits for one. `headers`: lines, each with its end.
  void request(std::string_view subject, std::string_view headers, std::string_view body, Hear hear);
  /// At most once. Errors: there is no connection, or the message does not fit.
  [[nodiscard]] Result<void> publish(std::string_view subject, std::string_view body);
  /// Lasts across connections. Returns the id for unsubscribe().
  [[nodiscard]] std::uint64_t subscribe(std::string subject, std::function<void(std::string_view body)> receive);
  void unsubscribe(std::uint64_t id);
  /// A server that is cut off from the others still answers pings. It is left when its answers have been of no use for a while.
  void note_answer(bool is_useful);
  /// For the next connections; one that stands stays.
  void set_servers(std::vector<NatsServer> servers);

  /// Any thread reads it.
  struct Health {
    std::atomic<bool> is_connected = false;
    std::atomic<std::size_t> payload_bytes_max = std::size_t{1} << 20U;
  };
  [[nodiscard]] std::shared_ptr<const Health> health() const { return health_; }

 private:
  struct Request {
    std::string unsent;
    Hear hear;
    std::uint64_t ends_at = 0;  // tick
  };

  void connect();
  void lose(const std::string& cause);
  void tick();
  [[nodiscard]] std::uint64_t silence_ticks_max() const;
  void fail_requests(bool all);
  void say(std::string_view text);
  /// False: the connection is gone, or begins anew with TLS.
  [[nodiscard]] bool take_frame(const net::NatsFrame& frame);
  [[nodiscard]] bool take_info(std::string_view json);
  void take_message(const net::NatsFrame& frame);
  void sign_in();

  void opened() override;
  std::size_t received(std::string_view bytes) override;
  void fill(std::string& out) override { out += std::exchange(out_, {}); }
  void closed(const std::string& cause) override { lose(cause); }

  net::Loop& loop_;
  std::vector<NatsServer> servers_;
  NatsServer server_;  // of the connection
  const std::string inbox_;
  const std::shared_ptr<Health> health_ = std::make_shared<Health>();
  net::Timer timer_;
  std::unique_ptr<net::Connection> connection_;
  std::size_t attempts_ = 0;
  std::size_t failed_attempts_ = 0;  // since the last login
  bool is_securing_ = false;
  bool has_info_ = false;
  bool is_mid_message_ = false;
  std::string out_;
  std::string cause_ = "not connected yet";
  std::uint64_t ticks_ = 0, heard_at_ = 0, requests_made_ = 0;
  std::uint64_t connected_at_ = 0, doubted_since_ = 0, doubted_at_ = 0;  // ticks; 0: there is no doubt
  std::map<std::uint64_t, Request> requests_;
  struct Subscription {
    std::string subject;
    std::function<void(std::string_view body)> receive;
  };
  std::map<std::uint64_t, Subscription> subscriptions_;
  std::uint64_t last_subscription_ = 1;  // the first one is the inbox
};

}  // namespace varpulis::cluster
