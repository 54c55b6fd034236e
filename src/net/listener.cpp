#include "net/listener.h"

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/v6_only.hpp>

#include "net/member_tls.h"
#include "net/stream_asio.h"
#include "net/timer.h"
#include "os/platform.h"

namespace varpulis::net {
namespace {

using boost::asio::ip::tcp;

/// When the process has no file descriptor left, some connection has to end first.
constexpr std::chrono::milliseconds accept_pause{100};

Result<boost::asio::ip::address> own_address(const std::string& host) {
  boost::system::error_code error;
  const auto address = boost::asio::ip::make_address(host == "localhost" ? "127.0.0.1" : host, error);
  if (error)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid listen address `{}`. Hint: use an IP address, such as 127.0.0.1", host));
  return address;
}

/// A client that comes by IPv4 to an address of IPv6 is the same client.
std::string text_of(const boost::asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address.to_string();
  return boost::asio::ip::make_address_v4(boost::asio::ip::v4_mapped, address.to_v6()).to_string();
}

std::string listening_cause(const boost::system::error_code& error, const Address& address) {
  namespace failure = boost::asio::error;
  if (error == failure::address_in_use)
    return fmt::format("{} is already in use. Hint: stop the process that listens on it, or choose another port",
                       address.text());
  if (error == boost::system::errc::address_not_available)
    return fmt::format(
        "cannot listen on {}: not an address of this host. Hint: use the "
        "address of a local network interface",
        address.host);
  if (error == failure::access_denied)
    return fmt::format("cannot listen on {}: permission denied. Hint: use port 1024 or higher", address.text());
  return fmt::format("cannot listen on {}: {}", address.text(), error.message());
}

}  // namespace

Result<bool> is_loopback(const std::string& host) {
  VARPULIS_TRY(const boost::asio::ip::address address, own_address(host));
  return address.is_loopback();
}

struct Listener::State : std::enable_shared_from_this<State> {
  State(Loop& network, std::optional<Tls> files) : loop(network), tls_files(std::move(files)), acceptor(network.context()) {}

  Loop& loop;
  const std::optional<Tls> tls_files;
  std::uint16_t port = 0;  // set before another thread else knows this
  tcp::acceptor acceptor;
  std::shared_ptr<boost::asio::ssl::context> tls;
  std::function<void(std::shared_ptr<Accepted>)> accepted;  // null: no more calls
  std::optional<Timer> pause;
  std::shared_ptr<MemberTls> members;
  std::shared_ptr<boost::asio::ssl::context> member_tls;
  std::string member_version;

  Result<void> load_member_files() {
    if (!members) return {};
    std::string version = members->version();
    if (member_tls && version == member_version) return {};
    VARPULIS_TRY(member_tls, member_context(members->files()));
    member_version = std::move(version);
    return {};
  }
  void accept() {
    acceptor.async_accept([self = shared_from_this()](const boost::system::error_code& failure, tcp::socket socket) {
      if (!self->accepted) return;
      if (failure) {
        if (!self->pause) self->pause.emplace(self->loop);
        return self->pause->start(accept_pause, [self] { self->accept(); });
      }
      boost::system::error_code gone;
      const tcp::endpoint peer = socket.remote_endpoint(gone);
      if (!gone) {
        // Fails while the files are being replaced; the next connection retries.
        static_cast<void>(self->load_member_files());
        self->accepted(std::make_shared<Accepted>(
            Accepted{.socket = std::move(socket),
                     .peer = {.host = text_of(peer.address()), .port = peer.port(), .tls = std::nullopt},
                     .tls = self->tls,
                     .members = self->member_tls}));
      }
      if (self->accepted) self->accept();
    });
  }
};

Listener::Listener(std::shared_ptr<State> state) : state_(std::move(state)) {}

Listener::~Listener() { stop(); }

void Listener::stop() {
  state_->accepted = nullptr;
  state_->pause.reset();
  boost::system::error_code ignored;
  state_->acceptor.close(ignored);
}

Result<std::unique_ptr<Listener>> Listener::open(Loop& loop, const Address& address) {
  VARPULIS_TRY(const boost::asio::ip::address own, own_address(address.host));
  const auto state = std::make_shared<State>(loop, address.tls);
  if (address.tls) { VARPULIS_TRY(state->tls, server_context(*address.tls)); }
  state->members = address.members;
  VARPULIS_CHECK(state->load_member_files());
  tcp::endpoint endpoint(own, address.port);
  boost::system::error_code error;
  state->acceptor.open(endpoint.protocol(), error);
  // `::` means all addresses of both families, whatever net.ipv6.bindv6only says, and also on a kernel without IPv6.
  if (own.is_v6() && own.is_unspecified()) {
    if (error == boost::asio::error::address_family_not_supported) {
      endpoint = tcp::endpoint(tcp::v4(), address.port);
      state->acceptor.open(endpoint.protocol(), error);  // NOLINT(bugprone-unused-return-value)
    } else if (!error) {
      state->acceptor.set_option(boost::asio::ip::v6_only(false), error);  // NOLINT(bugprone-unused-return-value)
    }
  }
  // A program that was killed comes back while its old connections are still remembered.
  const tcp::acceptor::reuse_address reuse(os::platform.needs_address_reuse);
  if (!error) state->acceptor.set_option(reuse, error);  // NOLINT(bugprone-unused-return-value)
  if (!error) state->acceptor.bind(endpoint, error);
  if (!error) state->acceptor.listen(boost::asio::socket_base::max_listen_connections, error);
  if (error) return Error(ErrorCode::unavailable, listening_cause(error, address));
  state->port = state->acceptor.local_endpoint(error).port();
  return std::unique_ptr<Listener>(new Listener(state));
}

std::uint16_t Listener::port() const { return state_->port; }

Result<void> Listener::renew_certificate() {
  if (!state_->tls_files) return {};
  VARPULIS_TRY(auto tls, server_context(*state_->tls_files));
  state_->loop.post([state = state_, tls = std::move(tls)] { state->tls = tls; });
  return {};
}

void Listener::start(std::function<void(std::shared_ptr<Accepted>)> accept) {
  state_->accepted = std::move(accept);
  state_->accept();
}

}  // namespace varpulis::net
