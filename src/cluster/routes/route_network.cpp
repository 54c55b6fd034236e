#include "cluster/routes/route_network.h"

#include "base/mutex.h"
#include "live/route_plan.h"
#include "net/post_and_wait.h"

namespace varpulis::cluster {

/// Used on the network thread, except for its error.
class RouteNetwork::Transport {
 public:
  Transport(RouteNetwork& network, live::RouteSpec route) : network_(network), route_(std::move(route)) {}
  virtual ~Transport() = default;

  void attach(RouteEnd& end) {
    end_ = &end;
    timer_.emplace(network_.loop_);
    open();
    schedule_tick();
  }
  void detach() {
    end_ = nullptr;
    timer_.reset();
    close();
  }
  void receive(std::string_view bytes) {
    if (end_ != nullptr) end_->receive(bytes);
  }
  virtual void send(std::string bytes) = 0;

  [[nodiscard]] const live::RouteSpec& route() const { return route_; }
  [[nodiscard]] std::string error() const {
    const MutexLock lock(mutex_);
    return error_;
  }
  void set_error(std::string text) {
    const MutexLock lock(mutex_);
    error_ = std::move(text);
  }

 protected:
  [[nodiscard]] RouteNetwork& network() const { return network_; }
  [[nodiscard]] std::string topic_out(const char* ack) const { return route_.topic + (route_.is_outgoing ? "" : ack); }
  [[nodiscard]] std::string topic_in(const char* ack) const { return route_.topic + (route_.is_outgoing ? ack : ""); }

 private:
  virtual void open() = 0;
  virtual void close() {}
  virtual void tick() {}

  void schedule_tick() {
    timer_->start(route_tick, [this] {
      tick();
      end_->tick();
      schedule_tick();
    });
  }

  RouteNetwork& network_;
  const live::RouteSpec route_;
  RouteEnd* end_ = nullptr;
  std::optional<net::Timer> timer_;
  mutable Mutex mutex_;
  std::string error_ VARPULIS_GUARDED_BY(mutex_);
};

class RouteNetwork::Direct final : public Transport, public std::enable_shared_from_this<Direct> {
 public:
  using Transport::Transport;

  void send(std::string bytes) override {
    RouteCall call{.route = route().id, .is_for_sender = !route().is_outgoing, .bytes = std::move(bytes)};
    if (!network().forward_) return network().deliver(std::move(call));
    network().forward_(route().peer, call, [own = shared_from_this()](const Result<Nothing>& sent) {
      own->set_error(sent ? std::string() : sent.error().message());
    });
  }

 private:
  void open() override { entry_ = network().direct_.emplace(route().id, this); }
  void close() override { network().direct_.erase(entry_); }

  std::multimap<std::string, Direct*>::iterator entry_;
};

class RouteNetwork::Nats final : public Transport {
 public:
  using Transport::Transport;

  void send(std::string bytes) override {
    const Result<void> sent = network().nats_->publish(topic_out(".ack"), bytes);
    set_error(sent ? std::string() : sent.error().message());
  }

 private:
  void open() override {
    RouteNetwork& all = network();
    if (!all.nats_) all.nats_ = std::make_unique<NatsClient>(all.loop_, all.nats_servers_, all.options_.unique_word());
    subscription_ = all.nats_->subscribe(topic_in(".ack"), [this](std::string_view bytes) {
      network().nats_->note_answer(true);
      receive(bytes);
    });
  }
  void close() override { network().nats_->unsubscribe(subscription_); }
  /// Leaves a server that delivers nothing, because it may be cut off from the others.
  void tick() override { network().nats_->note_answer(false); }

  std::uint64_t subscription_ = 0;
};

/// Uses QoS 0 and no session, because the protocol does not rely on the broker.
class RouteNetwork::Mqtt final : public Transport, mqtt::ClientEvents {
 public:
  Mqtt(RouteNetwork& owner, live::RouteSpec spec, mqtt::ClientOptions options)
      : Transport(owner, std::move(spec)),
        client_(owner.loop_, std::move(options), {{.filter = topic_in("/ack"), .qos = 0}}, *this) {}

  void send(std::string bytes) override {
    if (client_.is_connected()) static_cast<void>(client_.publish(topic_out("/ack"), bytes, 0, false));
  }

 private:
  void open() override { client_.start(); }
  void connected(bool /*session_present*/) override { set_error({}); }
  void disconnected(const std::string& cause, std::chrono::milliseconds /*retry_in*/) override { set_error(cause); }
  void received(std::span<const mqtt::Message> messages) override {
    for (const mqtt::Message& message : messages) receive(message.payload);
  }
  void published(std::uint64_t /*number*/) override {}
  void refused(std::uint64_t /*number*/, const std::string& /*payload*/, const std::string& cause) override {
    set_error(cause);
  }
  void warned(const std::string& what) override { set_error(what); }

  mqtt::Client client_;
};

/// Makes a transport usable from the threads of pipelines.
class RouteNetwork::Channel final : public RouteChannel {
 public:
  Channel(net::Loop& loop, std::shared_ptr<Transport> transport, RouteEnd& end)
      : loop_(loop), transport_(std::move(transport)) {
    net::post_and_wait(loop_, [&] { transport_->attach(end); });
  }
  ~Channel() override {
    net::post_and_wait(loop_, [this] { transport_->detach(); });
    net::post_and_wait(loop_, [] {});  // the last sends of the end
  }
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  void send(std::string bytes) override {
    loop_.post([this, bytes = std::move(bytes)]() mutable { transport_->send(std::move(bytes)); });
  }
  [[nodiscard]] std::string error() const override { return transport_->error(); }

 private:
  net::Loop& loop_;
  const std::shared_ptr<Transport> transport_;
};

RouteNetwork::~RouteNetwork() {
  if (has_channels_) net::post_and_wait(loop_, [this] { nats_.reset(); });
}

void RouteNetwork::set_forward(Forward forward) {
  net::post_and_wait(loop_, [&] { forward_ = std::move(forward); });
}

void RouteNetwork::set_nats_servers(std::vector<NatsServer> servers) {
  net::post_and_wait(loop_, [&] {
    if (nats_) nats_->set_servers(servers);
    nats_servers_ = std::move(servers);
    has_nats_ = !nats_servers_.empty();
  });
}

void RouteNetwork::deliver(RouteCall call) {
  if (!has_channels_) return;
  loop_.post([this, call = std::move(call)] {
    for (auto [each, last] = direct_.equal_range(call.route); each != last; ++each) {
      if (each->second->route().is_outgoing == call.is_for_sender) each->second->receive(call.bytes);
    }
  });
}

Result<std::unique_ptr<RouteChannel>> RouteNetwork::open_channel(const catalog::ConnectorSettings& settings,
                                                                 bool is_sender, RouteEnd& end) {
  live::RouteSpec route = live::route_in(settings.parameters);
  route.is_outgoing = is_sender;
  has_channels_ = true;
  std::shared_ptr<Transport> transport;
  if (route.transport == "mqtt") {
    VARPULIS_TRY(mqtt::ClientOptions options, options_.mqtt_options(settings));
    options.client_id = "route-" + options_.unique_word();
    options.keep_alive = std::chrono::seconds(10);
    options.retry_max = std::chrono::seconds(2);
    options.outgoing_max_bytes = std::size_t{2} << 20U;
    transport = std::make_shared<Mqtt>(*this, std::move(route), std::move(options));
  } else if (route.transport == "nats" && has_nats_) {
    transport = std::make_shared<Nats>(*this, std::move(route));
  } else {
    transport = std::make_shared<Direct>(*this, std::move(route));
  }
  return {std::make_unique<Channel>(loop_, std::move(transport), end)};
}

std::unique_ptr<catalog::Source> RouteNetwork::open_source(const catalog::ConnectorSettings& settings) {
  return make_route_receiver(
      live::route_in(settings.parameters).id,
      [this, settings](RouteEnd& end) { return open_channel(settings, false, end); }, waits_);
}

std::unique_ptr<live::RouteSink> RouteNetwork::open_sink(const catalog::ConnectorSettings& settings,
                                                         std::function<bool()> is_current) {
  const auto open = [this, settings](RouteEnd& end) { return open_channel(settings, true, end); };
  return make_route_sender(live::route_in(settings.parameters).id, options_.unique_word(), open, std::move(is_current),
                           waits_);
}

}  // namespace varpulis::cluster
