#include "net/connection.h"

#include <boost/asio/connect.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>

#include "net/member_tls.h"
#include "net/resolver_asio.h"
#include "net/stream_asio.h"
#include "net/timer.h"
#include "os/socket.h"

namespace varpulis::net {
namespace {

constexpr std::size_t buffer_bytes_min = 16 * 1024;
constexpr std::size_t buffer_bytes_max = 512 * 1024;  // grows beyond it only while something longer comes in one piece

constexpr char tls_handshake_record = 0x16;  // no HTTP request begins with this byte

/// TCP keepalive: detects a lost peer while the connection is idle.
struct KeepaliveProbes {
  int idle_seconds, interval_seconds, count;
};
// 15 s, because a source without a ping (SSE) must report its server before the idle clock fires absence alerts.
constexpr KeepaliveProbes outgoing_probes{5, 2, 5};
constexpr KeepaliveProbes incoming_probes{60, 20, 3};

using Failure = boost::system::error_code;

}  // namespace

/// Operations of Asio end after the Connection is gone: they keep this alive, and find no `events` to call.
struct Connection::State : std::enable_shared_from_this<State> {
  State(Loop& loop, Address to, Events& listener)
      : address(std::move(to)), events(&listener), resolver(loop.context()), stream(loop.context()), limit(loop) {}
  State(Loop& loop, Accepted& accepted, Events& listener)
      : address(accepted.peer), events(&listener), resolver(loop.context()), stream(std::move(accepted.socket)), limit(loop) {}

  Address address;
  Events* events;  // null: no more calls
  Resolver resolver;
  Stream stream;
  Timer limit;

  std::unique_ptr<char[]> buffer;
  std::size_t capacity = 0;
  std::size_t begin = 0;  // of what was not taken yet
  std::size_t end = 0;
  bool was_filled = false;  // the last read took all the room that there was
  std::string out;
  char first_byte = 0;

  bool is_open = false;
  bool is_reading = false;
  bool is_writing = false;
  bool is_paused = false;
  bool has_said_all = false;
  std::function<void()> finished;  // set: the rest is written, and what comes is thrown away

  void connect() {
    resolver.async_resolve(address.host, std::to_string(address.port), boost::asio::ip::resolver_base::numeric_service,
                           [self = shared_from_this()](const Failure& failure, const Resolver::Places& places) {
                             if (self->events == nullptr) return;
                             if (failure) return self->fail(failure);
                             self->connect(places);
                           });
  }
  void connect(const Resolver::Places& found) {
    std::string refusal;
    const Resolver::Places places = allowed_places(found, address, refusal);
    if (!refusal.empty()) return close(refusal);
    boost::asio::async_connect(
        stream.socket(), places,
        [self = shared_from_this()](const Failure& failure, const boost::asio::ip::tcp::endpoint&) {
          if (self->events == nullptr) return;
          if (failure) return self->fail(failure);
          self->prepare(outgoing_probes);
          if (self->needs_member_tls()) self->address.tls = self->address.members->files();
          if (!self->address.tls) return self->open();
          if (const Result<void> secured = self->stream.secure(*self->address.tls, self->address.host); !secured)
            return self->close(secured.error().message());
          self->shake_hands();
        });
  }
  [[nodiscard]] bool needs_member_tls() const {
    return address.members && !(address.tls && address.tls->expects_member) && address.members->connects();
  }
  void detect_tls(std::shared_ptr<boost::asio::ssl::context> members) {
    stream.socket().async_receive(
        boost::asio::buffer(&first_byte, 1), Stream::Socket::message_peek,
        [self = shared_from_this(), context = std::move(members)](const Failure& failure, std::size_t) {
          if (self->events == nullptr) return;
          if (failure) return self->fail(failure);
          if (self->first_byte != tls_handshake_record) return self->open();
          self->stream.secure(nullptr, context);
          self->shake_hands();
        });
  }
  void accept(std::shared_ptr<boost::asio::ssl::context> tls, std::shared_ptr<boost::asio::ssl::context> members) {
    prepare(incoming_probes);
    if (tls != nullptr) {
      stream.secure(std::move(tls), std::move(members));
      return shake_hands();
    }
    if (members != nullptr) return detect_tls(std::move(members));
    boost::asio::post(stream.get_executor(), [self = shared_from_this()] {
      if (self->events != nullptr) self->open();
    });
  }
  void prepare([[maybe_unused]] KeepaliveProbes probes) {
    Failure ignored;
    stream.socket().set_option(boost::asio::ip::tcp::no_delay(true), ignored);
    stream.socket().set_option(boost::asio::socket_base::keep_alive(true), ignored);
    // On Windows the handle is a class, which `+` converts to an integer.
    const auto socket = static_cast<os::Socket>(+stream.socket().native_handle());
    os::set_keepalive_timing(socket, probes.idle_seconds, probes.interval_seconds, probes.count);
  }
  void shake_hands() {
    stream.async_handshake([self = shared_from_this()](const Failure& refused) {
      if (self->events == nullptr) return;
      if (refused) return self->fail(refused);
      self->open();
    });
  }
  void secure(const Tls& tls, const std::string& name) {
    is_open = false;
    address.tls = tls;
    if (const Result<void> secured = stream.secure(tls, name.empty() ? address.host : name); !secured)
      return close(secured.error().message());
    shake_hands();
  }
  void open() {
    is_open = true;
    events->opened();
    write();
    read();
  }

  void fail(const Failure& failure) {
    if (finished) return leave();
    close(stream.cause(failure, address), Stream::is_closed_by_peer(failure));
  }
  void close(const std::string& cause, bool is_by_peer = false) {
    Events* const listener = events;
    abandon();
    if (listener != nullptr) is_by_peer ? listener->closed_by_peer(cause) : listener->closed(cause);
  }
  void abandon() {
    events = nullptr;
    is_open = false;
    limit.stop();
    resolver.cancel();
    Failure ignored;
    stream.socket().close(ignored);
  }
  void leave() {
    const std::function<void()> done = std::exchange(finished, nullptr);
    abandon();
    if (done) done();
  }

  void write() {
    if (!is_open || is_writing || has_said_all) return;
    out.clear();
    events->fill(out);
    if (events == nullptr) return;
    if (out.empty()) {
      if (!finished) return;
      // The other side reads to the end before it closes. Closing first, with something unread, would take back what it has not read.
      has_said_all = true;
      Failure ignored;
      stream.socket().shutdown(boost::asio::ip::tcp::socket::shutdown_send, ignored);
      return;
    }
    is_writing = true;
    boost::asio::async_write(
        stream, boost::asio::buffer(out), [self = shared_from_this()](const Failure& failure, std::size_t) {
          if (self->events == nullptr) return;
          // The other side may have said why before it closed: the pending read comes to it, and to the end.
          if (self->is_reading &&
              (failure == boost::asio::error::broken_pipe || failure == boost::asio::error::connection_reset ||
               failure == boost::asio::error::connection_aborted)) {
            return;
          }
          self->is_writing = false;
          if (failure) return self->fail(failure);
          self->write();
        });
  }

  void read() {
    if (!is_open || is_reading || (is_paused && !finished)) return;
    make_room();
    is_reading = true;
    stream.async_read_some(boost::asio::buffer(buffer.get() + end, capacity - end),
                           [self = shared_from_this()](const Failure& failure, std::size_t bytes) {
                             self->is_reading = false;
                             if (self->events == nullptr) return;
                             self->was_filled = bytes == self->capacity - self->end;
                             self->end += bytes;
                             if (failure) return self->fail(failure);
                             self->hand_over();
                           });
  }
  void hand_over() {
    if (finished) {
      begin = end;
    } else {
      if (is_paused) return;
      const std::size_t taken = events->received({buffer.get() + begin, end - begin});
      if (events == nullptr) return;
      if (!is_open) {  // secure() was called, and what came in the clear could be from an attacker
        begin = end = 0;
        return;
      }
      begin += taken;
      write();
    }
    read();
  }
  /// What is left moves to the front: usually the beginning of something short.
  void make_room() {
    const std::size_t left = end - begin;
    std::size_t wanted = std::max(capacity, buffer_bytes_min);
    if (was_filled && wanted < buffer_bytes_max) wanted *= 2;
    if (left == 0) wanted = std::min(wanted, buffer_bytes_max);
    while (left > wanted / 2) wanted *= 2;
    if (wanted != capacity) {
      auto larger = std::make_unique_for_overwrite<char[]>(wanted);
      if (left > 0) std::memcpy(larger.get(), buffer.get() + begin, left);
      buffer = std::move(larger);
      capacity = wanted;
    } else if (begin > 0 && left > 0) {
      std::memmove(buffer.get(), buffer.get() + begin, left);
    }
    begin = 0;
    end = left;
  }
};

Connection::Connection(Loop& loop, Address address, Events& events)
    : state_(std::make_shared<State>(loop, std::move(address), events)) {
  state_->connect();
}

Connection::Connection(Loop& loop, std::shared_ptr<Accepted> accepted, Events& events)
    : state_(std::make_shared<State>(loop, *accepted, events)) {
  state_->accept(std::move(accepted->tls), std::move(accepted->members));
}

Connection::~Connection() { state_->abandon(); }

const std::string& Connection::host() const { return state_->address.host; }
std::string Connection::certificate_name() const { return state_->stream.certificate_name(); }
bool Connection::is_secure() const { return state_->stream.is_secure(); }
bool Connection::serves_as_member() const { return state_->stream.serves_as_member(); }
bool Connection::needs_member_tls() const { return state_->needs_member_tls(); }

void Connection::wake() {
  const std::shared_ptr<State> state = state_;  // fill() may be the end of the Connection
  state->write();
}

void Connection::secure(const Tls& tls, const std::string& name) {
  const std::shared_ptr<State> state = state_;  // a failure may be the end of the Connection
  state->secure(tls, name);
}

void Connection::set_reading(bool is_reading) {
  if (state_->is_paused != is_reading) return;
  state_->is_paused = !is_reading;
  if (state_->is_paused || !state_->is_open) return;
  const std::shared_ptr<State> state = state_;  // what is handed over may be the end of the Connection
  if (state->begin < state->end) {
    state->hand_over();
  } else {
    state->read();
  }
}

void Connection::finish(std::chrono::milliseconds limit, std::function<void()> done) {
  const std::shared_ptr<State> state = state_;
  state->finished = std::move(done);
  if (!state->is_open) return state->leave();
  state->limit.start(limit, [state] { state->leave(); });
  state->write();
  state->read();
}

}  // namespace varpulis::net
