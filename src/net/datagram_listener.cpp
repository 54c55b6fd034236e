#include "net/datagram_listener.h"

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/udp.hpp>

namespace varpulis::net {
namespace {

using boost::asio::ip::udp;

constexpr std::size_t datagram_bytes_max = 65'535;
constexpr int system_keeps_bytes = 8 << 20;

}  // namespace

struct DatagramListener::State : std::enable_shared_from_this<State> {
  explicit State(Loop& loop) : socket(loop.context()), buffer(datagram_bytes_max, '\0') {}

  void read() {
    is_waiting = true;
    socket.async_receive_from(boost::asio::buffer(buffer), sender, [self = shared_from_this()](const boost::system::error_code& failure, std::size_t size) {
      self->is_waiting = false;
      if (!self->take || failure == boost::asio::error::operation_aborted) return;
      if (!failure) self->take(std::string_view(self->buffer).substr(0, size), self->sender.address().to_string());
      if (self->take && self->is_reading) self->read();
    });
  }

  udp::socket socket;
  std::uint16_t port = 0;
  std::string buffer;
  udp::endpoint sender;
  std::function<void(std::string_view, const std::string&)> take;  // null: no callback
  bool is_reading = true, is_waiting = false;
};

DatagramListener::DatagramListener(std::shared_ptr<State> state) : state_(std::move(state)) {}

DatagramListener::~DatagramListener() {
  state_->take = nullptr;
  boost::system::error_code ignored;
  state_->socket.close(ignored);
}

Result<std::unique_ptr<DatagramListener>> DatagramListener::open(Loop& loop, const Address& address) {
  boost::system::error_code error;
  const auto own = boost::asio::ip::make_address(address.host == "localhost" ? "127.0.0.1" : address.host, error);
  if (error)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid listen address `{}`. Hint: use an IP address, such as 127.0.0.1", address.host));
  const auto state = std::make_shared<State>(loop);
  const udp::endpoint endpoint(own, address.port);
  state->socket.open(endpoint.protocol(), error);
  if (!error) state->socket.bind(endpoint, error);
  if (error == boost::asio::error::address_in_use)
    return Error(ErrorCode::unavailable, fmt::format("{} is already in use. Hint: stop the process "
                                                     "that listens on it, or choose another port",
                                                     address.text()));
  if (error == boost::asio::error::access_denied)
    return Error(ErrorCode::unavailable,
                 fmt::format("cannot listen on {}: permission denied. Hint: use port 1024 or higher", address.text()));
  if (error)
    return Error(ErrorCode::unavailable,
                 fmt::format("cannot listen on {}: {}. Hint: choose another port, or an address of this host",
                             address.text(), error.message()));
  boost::system::error_code ignored;  // the system may allow less
  state->socket.set_option(boost::asio::socket_base::receive_buffer_size(system_keeps_bytes), ignored);
  state->port = state->socket.local_endpoint(ignored).port();
  return std::unique_ptr<DatagramListener>(new DatagramListener(state));
}

std::uint16_t DatagramListener::port() const { return state_->port; }

void DatagramListener::start(std::function<void(std::string_view, const std::string&)> take) {
  state_->take = std::move(take);
  state_->read();
}

void DatagramListener::set_reading(bool is_reading) {
  state_->is_reading = is_reading;
  if (is_reading && !state_->is_waiting) state_->read();
}

}  // namespace varpulis::net
