#include "connect/syslog_source.h"

#include <algorithm>
#include <future>
#include <list>

#include "connect/loaded_lookup.h"
#include "connect/network.h"
#include "connect/syslog_frames.h"
#include "data/text.h"
#include "net/connection.h"
#include "net/datagram_listener.h"
#include "net/listener.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t connections_max = 1'000;

struct ListenerSettings {
  net::Address address;
  bool is_udp = true;
};

Result<ListenerSettings> listener_settings(const catalog::ConnectorSettings& settings) {
  const auto wrong = [&](std::string why) {
    return Error(ErrorCode::invalid_argument, fmt::format("connector {}: {}", settings.connector, why));
  };
  const std::string_view transport = text_of(settings, "transport"), bind = text_of(settings, "bind");
  if (!transport.empty() && transport != "udp" && transport != "tcp" && transport != "tls")
    return wrong(fmt::format("`transport` must be \"udp\", \"tcp\" or \"tls\", got \"{}\"", transport));
  ListenerSettings result{.address = {.host = std::string(bind.empty() ? "127.0.0.1" : bind), .port = static_cast<std::uint16_t>(transport == "tls" ? 6514 : 514), .tls = {}},
                          .is_udp = transport.empty() || transport == "udp"};
  if (const data::Value* const port = settings.find("port"); port != nullptr) {
    if (port->kind() != data::Kind::integer || port->as_integer() < 0 || port->as_integer() > UINT16_MAX)
      return wrong(fmt::format("`port` must be an integer from 0 to 65535, got {}", data::display(*port)));
    result.address.port = static_cast<std::uint16_t>(port->as_integer());
  }
  if (transport != "tls") return result;
  if (text_of(settings, "certificate_file").empty())
    return wrong("missing server certificate for TLS. Hint: set `certificate_file`");
  result.address.tls = net::Tls{.ca_file = std::string(text_of(settings, "ca_file")), .certificate_file = std::string(text_of(settings, "certificate_file")), .key_file = std::string(text_of(settings, "key_file"))};
  return result;
}

class SyslogSource final : public catalog::Source {
 public:
  explicit SyslogSource(ListenerSettings settings) : settings_(std::move(settings)) {}
  ~SyslogSource() override {
    const auto gone = std::make_shared<std::promise<void>>();
    network().post([this, gone] {
      datagrams_.reset();
      listener_.reset();
      senders_.clear();
      gone->set_value();
    });
    gone->get_future().wait();
  }

  Result<void> start(const std::vector<catalog::SourcePlace>& /*places*/, catalog::SourcePort& port) override {
    port_ = &port;
    net::Address address = settings_.address;
    if (settings_.is_udp) {
      VARPULIS_TRY(datagrams_, net::DatagramListener::open(network(), address));
      address.port = datagrams_->port();
    } else {
      VARPULIS_TRY(listener_, net::Listener::open(network(), address));
      address.port = listener_->port();
    }
    port.tell(fmt::format("listening for messages at {} ({})", address.text(),
                          settings_.is_udp ? "udp"
                          : address.tls    ? "tls"
                                           : "tcp"));
    network().post([this] {
      if (datagrams_) datagrams_->start([this](std::string_view datagram, const std::string& from) { take({&datagram, 1}, from); });
      if (listener_) listener_->start([this](std::shared_ptr<net::Accepted> accepted) { accept(std::move(accepted)); });
    });
    return {};
  }
  void resume() override {
    network().post([this] { set_reading(true); });
  }
  void confirm(std::uint64_t /*number*/) override {}

 private:
  /// A connected client.
  class Sender final : net::Connection::Events {
   public:
    Sender(SyslogSource& source, std::shared_ptr<net::Accepted> accepted) : source_(source), connection_(network(), std::move(accepted), static_cast<net::Connection::Events&>(*this)) {}
    void set_reading(bool is_reading) { connection_.set_reading(is_reading); }

   private:
    void opened() override {}
    std::size_t received(std::string_view bytes) override {
      std::vector<std::string_view> messages;
      const std::size_t used = frames_.read(bytes, messages);
      rest_ = bytes.substr(used);
      if (!messages.empty()) source_.take(messages, connection_.host());
      if (const std::size_t count = frames_.take_too_long(); count > 0) {
        source_.port_->tell(
            fmt::format("{} {} skipped because {} exceeded the message size limit of {} KB. Hint: configure the sender "
                        "to send shorter messages, each with a length prefix or a final line feed",
                        count, count == 1 ? "message was" : "messages were", connection_.host(),
                        SyslogFrames::message_bytes_max >> 10U));
      }
      return used;
    }
    void fill(std::string& /*out*/) override {}
    void closed(const std::string& /*cause*/) override {
      if (const std::string_view last = SyslogFrames::last(rest_); !last.empty()) source_.take({&last, 1}, connection_.host());
      source_.forget(*this);
    }

    SyslogSource& source_;
    SyslogFrames frames_;
    std::string rest_;  // that has come of a message
    net::Connection connection_;
  };

  void accept(std::shared_ptr<net::Accepted> accepted) {
    if (senders_.size() >= connections_max) {
      if (!std::exchange(has_told_, true))
        port_->tell(
            fmt::format("the limit of {} connections is reached; rejecting new connections. Hint: "
                        "combine senders through a syslog relay",
                        connections_max));
      return;
    }
    senders_.emplace_back(*this, std::move(accepted));
    if (!has_room_) senders_.back().set_reading(false);
  }
  void forget(const Sender& sender) {
    senders_.remove_if([&](const Sender& each) { return &each == &sender; });
  }
  void take(std::span<const std::string_view> messages, const std::string& from) {
    std::string members = "\"_sender\": ";
    data::append_json_text(members, from);
    messages_.clear();
    for (const std::string_view message : messages) messages_.push_back({.payload = message, .topic = {}, .members = members});
    if (!port_->take(messages_, {})) set_reading(false);
  }
  void set_reading(bool is_reading) {
    if (std::exchange(has_room_, is_reading) == is_reading) return;
    if (datagrams_) datagrams_->set_reading(is_reading);
    for (Sender& sender : senders_) sender.set_reading(is_reading);
  }

  const ListenerSettings settings_;
  catalog::SourcePort* port_ = nullptr;

  // Of the network thread, from start() on.
  bool has_room_ = true, has_told_ = false;
  std::vector<catalog::SourceMessage> messages_;
  std::list<Sender> senders_;
  std::unique_ptr<net::DatagramListener> datagrams_;
  std::unique_ptr<net::Listener> listener_;
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_syslog_source(const std::vector<catalog::ConnectorSettings>& subscriptions, const catalog::SourceHost& host) {
  const catalog::ConnectorSettings& first = subscriptions.front();
  if (host.permissions != nullptr && !host.permissions->may_listen) {
    return Error(ErrorCode::permission_denied,
                 fmt::format("connector {} listens on a port, which this server does not allow. Hint: ask the "
                             "administrator to set --allow-listen",
                             first.connector));
  }
  VARPULIS_TRY(ListenerSettings settings, listener_settings(first));
  return std::unique_ptr<catalog::Source>(std::make_unique<SyslogSource>(std::move(settings)));
}

}  // namespace varpulis::connect
