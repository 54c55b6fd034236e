#include "connect/websocket_link.h"

#include <atomic>
#include <future>

#include "connect/http_settings.h"
#include "connect/liveness.h"
#include "connect/loaded_lookup.h"
#include "connect/network.h"
#include "connect/record_queue.h"
#include "connect/row_format.h"
#include "net/backoff.h"
#include "net/timer.h"
#include "net/websocket.h"

namespace varpulis::connect {
namespace {

/// The address is that of a web server, but for the scheme.
Result<HttpPeer> websocket_peer(catalog::ConnectorSettings settings) {
  for (auto& [name, value] : settings.parameters) {
    if (name != "url" || value.kind() != data::Kind::text) continue;
    const std::string_view url = value.as_text();
    if (!url.starts_with("ws://") && !url.starts_with("wss://"))
      return wrong_http_setting(settings, "`url` has a missing or unsupported scheme. Hint: use ws:// or wss://");
    value = data::Value::text(fmt::format("http{}", url.substr(2)));
  }
  return http_peer(settings);
}

/// A connection that is made anew whenever it ends. Used on the network thread but for its beginning and end.
class Link : net::WebSocket::Events {
 public:
  explicit Link(HttpPeer peer) : peer_(std::move(peer)) {}
  virtual ~Link() = default;
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

 protected:
  void start() {
    has_started_ = true;
    network().post([this] {
      pause_.emplace(network());
      connect();
    });
  }
  /// Nothing is called afterwards. For the destructors of subclasses.
  void stop() {
    if (!has_started_) return;
    const auto gone = std::make_shared<std::promise<void>>();
    network().post([this, gone] {
      pause_.reset();
      socket_.reset();
      gone->set_value();
    });
    gone->get_future().wait();
  }
  /// Null: it is not open.
  [[nodiscard]] net::WebSocket* socket() { return is_open_ ? socket_.get() : nullptr; }
  [[nodiscard]] std::string server() const { return peer_.server.text(); }

  virtual void begin() = 0;  // the connection stands
  virtual void lost(const std::string& what) = 0;  // a sentence
  void received(std::string_view /*message*/) override {}
  void reached(std::uint64_t /*number*/) override {}

 private:
  void connect() { socket_ = std::make_unique<net::WebSocket>(network(), peer_.server, peer_.target, peer_.headers.text(), peer_.timeout, static_cast<net::WebSocket::Events&>(*this)); }
  void opened() override {
    is_open_ = true;
    backoff_.succeeded();
    begin();
  }
  void closed(const std::string& cause) override {
    is_open_ = false;
    socket_.reset();
    const std::chrono::milliseconds wait = backoff_.next();
    lost(with_retry(cause, wait));
    pause_->start(wait, [this] { connect(); });
  }

  const HttpPeer peer_;
  bool has_started_ = false, is_open_ = false;
  net::Backoff backoff_{retry_first, retry_last};
  std::optional<net::Timer> pause_;
  std::unique_ptr<net::WebSocket> socket_;
};

class WebSocketSource final : public catalog::Source, Link {
 public:
  WebSocketSource(HttpPeer peer, std::string question) : Link(std::move(peer)), question_(std::move(question)) {}
  ~WebSocketSource() override {
    liveness_.stop();
    stop();
  }

  Result<void> start(const std::vector<catalog::SourcePlace>& /*places*/, catalog::SourcePort& port) override {
    port_ = &port;
    liveness_.start(port, [this] {
      if (socket() != nullptr) socket()->ping();
    });
    Link::start();
    return {};
  }
  void resume() override {
    network().post([this] {
      if (socket() != nullptr) socket()->set_reading(true);
    });
  }
  void confirm(std::uint64_t /*number*/) override {}

 private:
  void begin() override {
    has_told_ = false;
    liveness_.set_connected(true);
    port_->tell(fmt::format("connected to {}", server()));
    if (!question_.empty()) socket()->send(question_);
  }
  void lost(const std::string& what) override {
    liveness_.set_connected(false);
    if (!std::exchange(has_told_, true)) port_->tell(fmt::format("{}, retrying indefinitely", what));
  }
  void heard() override { liveness_.set_connected(true); }
  void received(std::string_view message) override {
    const catalog::SourceMessage one{.payload = message, .topic = {}};
    if (!port_->take(std::span(&one, 1), {})) socket()->set_reading(false);
  }

  const std::string question_;  // after which the server sends events
  catalog::SourcePort* port_ = nullptr;
  Liveness liveness_;
  bool has_told_ = false;  // that there is no connection
};

class WebSocketSink final : public catalog::Sink, Link {
 public:
  WebSocketSink(HttpPeer peer, std::unique_ptr<codec::OutputWriter> writer) : Link(std::move(peer)), writer_(std::move(writer)) { start(); }
  ~WebSocketSink() override { stop(); }

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override { writer_->write(rows, begin, count, lines); }
  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    const std::size_t taken = queue_.add(records);
    if (taken > 0 && !is_called_.exchange(true)) {
      network().post([this] {
        is_called_ = false;
        send();
      });
    }
    if (taken == records.count) return catalog::SinkAnswer{.taken = taken};
    return catalog::SinkAnswer{.outcome = catalog::SinkAnswer::Outcome::try_again,
                               .taken = taken,
                               .cause = "earlier rows have not been delivered yet"};
  }
  Result<std::uint64_t> make_durable() override { return queue_.done(); }
  [[nodiscard]] bool delivers_later() const override { return true; }
  [[nodiscard]] std::string state() const override { return queue_.state(); }
  [[nodiscard]] catalog::SinkHealth health() const override { return queue_.health(); }

 private:
  void begin() override {
    queue_.set_state({});
    sent_ = 0;
    send();
  }
  void lost(const std::string& what) override { queue_.failed(what); }
  void send() {
    if (socket() == nullptr) return;
    const std::size_t count = queue_.look(sent_, SIZE_MAX, [&](const std::string& record) { socket()->send(record); });
    if (count == 0) return;
    sent_ += count;
    socket()->mark(queue_.done() + sent_);
  }
  void reached(std::uint64_t number) override {
    const std::uint64_t done = queue_.done();
    if (number <= done || number > done + sent_) return;
    sent_ -= number - done;
    queue_.settle(number - done);
  }

  mutable RecordQueue queue_;
  std::unique_ptr<codec::OutputWriter> writer_;
  std::atomic<bool> is_called_ = false;
  std::size_t sent_ = 0;  // of the records in the queue, over this connection
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_websocket_source(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host) {
  const catalog::ConnectorSettings& first = subscriptions.front();
  for (const catalog::ConnectorSettings& each : subscriptions) {
    if (text_of(each, "topic") != text_of(first, "topic"))
      return wrong_http_setting(first,
                                "cannot read different topics over one WebSocket "
                                "connection. Hint: declare a connector for each topic");
  }
  VARPULIS_TRY(HttpPeer peer, websocket_peer(first));
  peer.server.egress = catalog::egress_of(host.permissions);
  return std::unique_ptr<catalog::Source>(std::make_unique<WebSocketSource>(std::move(peer), std::string(text_of(first, "subscribe"))));
}

Result<std::unique_ptr<catalog::Sink>> open_websocket_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  VARPULIS_TRY(HttpPeer peer, websocket_peer(settings));
  peer.server.egress = catalog::egress_of(host.permissions);
  VARPULIS_TRY(std::unique_ptr<codec::OutputWriter> writer, row_writer(settings));
  return std::unique_ptr<catalog::Sink>(std::make_unique<WebSocketSink>(std::move(peer), std::move(writer)));
}

}  // namespace varpulis::connect
