#include "net/datagrams.h"

#include <boost/asio/ip/udp.hpp>

#include "net/resolver_asio.h"

namespace varpulis::net {
namespace {

using Failure = boost::system::error_code;
using Udp = boost::asio::ip::udp;

}  // namespace

struct Datagrams::State {
  State(Loop& loop, Address to, std::function<void(const std::string&)> call)
      : address(std::move(to)), ready(std::move(call)), resolver(loop.context()), socket(loop.context()) {}

  Address address;
  std::function<void(const std::string&)> ready;  // null: no more calls
  Resolver resolver;
  Udp::socket socket;

  void take(const Failure& failure, const Resolver::Places& found) {
    const std::function<void(const std::string&)> call = std::exchange(ready, nullptr);
    if (!call) return;
    if (failure)
      return call(
          fmt::format("cannot resolve host name '{}'. Hint: check the name and the DNS configuration", address.host));
    std::string refusal;
    const Resolver::Places places = allowed_places(found, address, refusal);
    if (!refusal.empty()) return call(refusal);
    Failure refused = boost::asio::error::host_unreachable;
    for (const auto& place : places) {
      const Udp::endpoint to(place.endpoint().address(), address.port);
      Failure ignored;
      socket.close(ignored);
      if (!socket.open(to.protocol(), refused) && !socket.connect(to, refused)) break;
    }
    if (!refused) socket.non_blocking(true, refused);
    call(refused ? fmt::format("{} cannot be reached: {}", address.text(), refused.message()) : std::string());
  }
};

Datagrams::Datagrams(Loop& loop, const Address& to, std::function<void(const std::string&)> ready)
    : state_(std::make_shared<State>(loop, to, std::move(ready))) {
  state_->resolver.async_resolve(to.host, std::to_string(to.port), boost::asio::ip::resolver_base::numeric_service,
                                 [state = state_](const Failure& failure, const Resolver::Places& places) { state->take(failure, places); });
}

Datagrams::~Datagrams() {
  state_->ready = nullptr;
  state_->resolver.cancel();
  Failure ignored;
  state_->socket.close(ignored);
}

std::string Datagrams::send(std::string_view datagram) {
  Failure refused;
  state_->socket.send(boost::asio::buffer(datagram.data(), datagram.size()), 0, refused);
  if (!refused) return {};
  if (refused == boost::asio::error::connection_refused)
    return fmt::format("no server is listening at {}. Hint: check the host and port", state_->address.text());
  return fmt::format("cannot send a datagram of {} bytes to {}: {}", datagram.size(), state_->address.text(),
                     refused.message());
}

}  // namespace varpulis::net
