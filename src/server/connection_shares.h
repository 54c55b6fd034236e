#pragma once
// How many of the server's connections one client may keep busy, so that no client shuts out the others.
#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/mutex.h"
#include "net/http_server.h"
#include "telemetry/process_numbers.h"

namespace varpulis::server {

/// What metrics and the log learn of connections. Any thread.
class ConnectionCounts {
 public:
  enum class Limit : std::uint8_t { key, tenant, address, server, bodies };

  void refused(Limit limit, std::string who);
  [[nodiscard]] telemetry::ConnectionNumbers numbers() const;
  /// A sentence about what was refused or closed since the last call; empty: nothing was.
  [[nodiscard]] std::string take_news();

  std::atomic<std::uint64_t> busy = 0, most = 0;
  std::atomic<std::uint64_t> closed = 0;  // while they were idle, for new ones

 private:
  static constexpr std::array<std::string_view, 5> names = {"key", "tenant", "address", "server", "bodies"};

  mutable Mutex mutex_;
  std::array<std::uint64_t, names.size()> refused_ VARPULIS_GUARDED_BY(mutex_){};
  std::uint64_t untold_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t told_closed_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::string last_ VARPULIS_GUARDED_BY(mutex_);
};

/// Counts the connections that have a request under way, a stream or a WebSocket. Idle ones do not count:
/// net::HttpServer closes those when it needs room. On the network thread.
class ConnectionShares {
 public:
  struct Limits {
    std::size_t all = 512;
    std::size_t of_key = all / 4;  // all keys of a tenant together have twice as many
    std::size_t of_address = all / 4 * 3;
    std::uint64_t body_bytes = UINT64_MAX;  // of all requests under way; a tenant has half of them
  };
  /// `counts` outlives it.
  ConnectionShares(const Limits& limits, ConnectionCounts& counts) : limits_(limits), counts_(counts) {}
  void set_limits(const Limits& limits) { limits_ = limits; }

  struct Client {
    std::string key = {}, tenant = {};  // empty: it has none
    std::string address = {};
    std::uint64_t body_bytes = 0;
    bool administers = false;  // it may use the reserve, and no share limits it
  };
  /// An answer: the client has its share. Otherwise it is counted as long as `seat` lives, which must end before
  /// this object does.
  [[nodiscard]] std::optional<net::HttpAnswer> take(Client client, std::shared_ptr<void>& seat);

 private:
  struct Use {
    std::size_t connections = 0;
    std::uint64_t body_bytes = 0;
  };
  using Uses = std::unordered_map<std::string, Use>;
  struct Seat;

  [[nodiscard]] std::optional<net::HttpAnswer> refusal_of(const Client& client);

  Limits limits_;
  ConnectionCounts& counts_;
  Use all_;
  Uses keys_, tenants_, addresses_;
};

}  // namespace varpulis::server
