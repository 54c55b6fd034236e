#include "connect/http_stream.h"

#include <algorithm>
#include <future>

#include "catalog/split_port.h"
#include "connect/http_settings.h"
#include "connect/loaded_lookup.h"
#include "connect/network.h"
#include "connect/retry_notice.h"
#include "connect/server_sent_events.h"
#include "net/backoff.h"
#include "net/http_client.h"
#include "net/timer.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t event_bytes_max = std::size_t{16} << 20U;  // of one that is not complete yet
constexpr std::chrono::milliseconds retry_max{3'600'000};

/// Asks again whenever the stream ends, and goes on behind the last event where the server numbers them.
class EventStream final : public catalog::Source, net::HttpClient::Events {
 public:
  explicit EventStream(HttpPeer peer) : peer_(std::move(peer)) {}
  ~EventStream() override {
    if (port_ == nullptr) return;
    const auto gone = std::make_shared<std::promise<void>>();
    network().post([this, gone] {
      pause_.reset();
      client_.reset();
      gone->set_value();
    });
    gone->get_future().wait();
  }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    port_ = &port;
    port.splits().set_state({}, catalog::SplitState::behind);  // until the first response
    for (const catalog::SourcePlace& place : places) {
      if (place.part.empty()) events_.last_id = place.text;
    }
    network().post([this] {
      client_.emplace(network(), peer_.server, peer_.timeout, static_cast<net::HttpClient::Events&>(*this));
      pause_.emplace(network());
      ask();
    });
    return {};
  }
  void resume() override {
    network().post([this] { client_->set_reading(true); });
  }
  void confirm(std::uint64_t /*number*/) override {}

 private:
  void ask() {
    events_.restart();
    is_streaming_ = false;
    std::string request = fmt::format("GET {} HTTP/1.1\r\n{}", peer_.target, peer_.headers.text());
    if (!events_.last_id.empty()) request += fmt::format("Last-Event-ID: {}\r\n", events_.last_id);
    client_->send(request + "\r\n");
  }

  void progressed(const net::HttpResponse& response, std::string& body) override {
    static constexpr int ok = 200;
    if (response.status != ok || !response.headers["Content-Type"].starts_with("text/event-stream")) return Events::progressed(response, body);
    if (!std::exchange(is_streaming_, true)) {
      client_->wait_for_ever();
      backoff_.succeeded();
      told_.clear();
      port_->set_connected(true);
      port_->splits().set_state({}, catalog::SplitState::caught_up);
      port_->tell(fmt::format("connected to {}", peer_.server.text()));
    }
    found_.clear();
    events_.read(body, found_);
    if (body.size() > event_bytes_max)
      return client_->give_up(fmt::format(
          "{} sent an event that exceeds the limit of {} MiB. Hint: configure the server to send smaller events",
          peer_.server.text(), event_bytes_max >> 20U));
    if (found_.empty()) return;
    messages_.clear();
    for (const ServerSentEvent& event : found_) messages_.push_back({.payload = event.data, .topic = event.name});
    if (!port_->take(messages_, {.part = {}, .text = events_.last_id})) client_->set_reading(false);
  }
  void answered(const net::HttpResponse& response) override {
    ask_again(is_streaming_ ? fmt::format("{} closed the stream", peer_.server.text())
                            : fmt::format("{} returned {} {} with content type `{}` instead of an event stream. Hint: "
                                          "check `url` and the credentials",
                                          peer_.server.text(), response.status, response.reason,
                                          response.headers["Content-Type"]));
  }
  void failed(const std::string& cause) override { ask_again(cause); }

  void ask_again(const std::string& cause) {
    port_->set_connected(false);
    const std::chrono::milliseconds wait = std::max(backoff_.next(), std::min(events_.retry.value_or(std::chrono::milliseconds(0)), retry_max));
    // Told once, not with every attempt.
    if (std::exchange(told_, cause) != cause) { port_->tell(retry_notice(cause, wait)); }
    pause_->start(wait, [this] { ask(); });
  }

  const HttpPeer peer_;
  catalog::SourcePort* port_ = nullptr;

  // Of the network thread, from start() on.
  ServerSentEvents events_;
  std::vector<ServerSentEvent> found_;
  std::vector<catalog::SourceMessage> messages_;
  bool is_streaming_ = false;
  std::string told_;
  net::Backoff backoff_{retry_first, retry_last};
  std::optional<net::Timer> pause_;
  std::optional<net::HttpClient> client_;
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_http_stream(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host) {
  const catalog::ConnectorSettings& first = subscriptions.front();
  for (const catalog::ConnectorSettings& each : subscriptions) {
    if (text_of(each, "topic") != text_of(first, "topic"))
      return wrong_http_setting(first,
                                "cannot read different topics from one event stream. "
                                "Hint: declare a connector for each topic");
  }
  VARPULIS_TRY(HttpPeer peer, http_peer(first));
  peer.server.egress = catalog::egress_of(host.permissions);
  peer.headers.set_if_missing("Accept", "text/event-stream");
  peer.headers.set_if_missing("Cache-Control", "no-store");
  return std::unique_ptr<catalog::Source>(std::make_unique<EventStream>(std::move(peer)));
}

}  // namespace varpulis::connect
