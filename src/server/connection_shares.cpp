#include "server/connection_shares.h"

#include "server/call.h"

namespace varpulis::server {
namespace {

// Tenants leave an eighth of all connections to the administration and to probes. Half of that the administration
// leaves too: a probe is one of the new connections until its headers have come.
constexpr std::size_t reserved_share = 8, new_share = 16;

}  // namespace

void ConnectionCounts::refused(Limit limit, std::string who) {
  const MutexLock lock(mutex_);
  ++refused_[static_cast<std::size_t>(limit)];
  ++untold_;
  last_ = std::move(who);
}

telemetry::ConnectionNumbers ConnectionCounts::numbers() const {
  telemetry::ConnectionNumbers numbers{.busy = busy, .most = most, .closed = closed};
  const MutexLock lock(mutex_);
  for (std::size_t i = 0; i < names.size(); ++i) numbers.refused.emplace_back(names[i], refused_[i]);
  return numbers;
}

std::string ConnectionCounts::take_news() {
  const MutexLock lock(mutex_);
  std::vector<std::string> parts;
  if (untold_ > 0)
    parts.push_back(fmt::format("rejected {} connections, most recently {}", std::exchange(untold_, 0), last_));
  if (const std::uint64_t now = closed; now > told_closed_) {
    parts.push_back(fmt::format("evicted {} idle connections to accept new ones (--max-connections is {})",
                                now - told_closed_, most.load()));
    told_closed_ = now;
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

struct ConnectionShares::Seat {
  Seat(ConnectionShares& all, Client who) : shares(all), client(std::move(who)) {
    for_each_use([this](Use& use) {
      ++use.connections;
      use.body_bytes += client.body_bytes;
    });
  }
  ~Seat() {
    for_each_use([this](Use& use) {
      --use.connections;
      use.body_bytes -= client.body_bytes;
    });
  }
  Seat(const Seat&) = delete;
  Seat& operator=(const Seat&) = delete;

  template <typename Change>
  void for_each_use(const Change& change) {
    const auto change_in = [&](Uses& uses, const std::string& name) {
      if (name.empty() || client.administers) return;
      const auto use = uses.try_emplace(name).first;
      change(use->second);
      if (use->second.connections == 0) uses.erase(use);
    };
    change_in(shares.keys_, client.key);
    change_in(shares.tenants_, client.tenant);
    change_in(shares.addresses_, client.address);
    change(shares.all_);
    shares.counts_.busy = shares.all_.connections;
  }

  ConnectionShares& shares;
  Client client;
};

std::optional<net::HttpAnswer> ConnectionShares::take(Client client, std::shared_ptr<void>& seat) {
  if (std::optional<net::HttpAnswer> refused = refusal_of(client)) return refused;
  seat = std::make_shared<Seat>(*this, std::move(client));
  return std::nullopt;
}

std::optional<net::HttpAnswer> ConnectionShares::refusal_of(const Client& client) {
  using Limit = ConnectionCounts::Limit;
  const auto refuse = [&](Limit limit, int status, std::string_view code, const std::string& why) {
    const std::string whose = client.tenant.empty() ? std::string() : fmt::format(" (tenant {})", client.tenant);
    counts_.refused(limit, fmt::format("from {}{}: {}", client.address, whose, why));
    net::HttpAnswer answer = refusal(status, code, why, "Retry-After: 1\r\n");
    answer.is_last = true;
    return answer;
  };
  const auto too_many = [&](Limit limit, std::string_view who, std::size_t most, std::string_view option) {
    return refuse(limit, 429, "too_many_connections",
                  fmt::format("{} has reached its limit of {} concurrent requests ({}). Hint: send fewer requests at a "
                              "time, or raise the limit",
                              who, most, option));
  };
  const auto use_in = [](const Uses& uses, const std::string& name) {
    const auto use = uses.find(name);
    return use == uses.end() ? Use() : use->second;
  };
  if (!client.administers) {
    const Use tenant = use_in(tenants_, client.tenant);
    if (use_in(keys_, client.key).connections >= limits_.of_key)
      return too_many(Limit::key, "this API key", limits_.of_key, "--max-connections-per-key");
    if (tenant.connections >= 2 * limits_.of_key)
      return too_many(Limit::tenant, "this tenant", 2 * limits_.of_key, "twice --max-connections-per-key");
    if (use_in(addresses_, client.address).connections >= limits_.of_address) {
      return too_many(Limit::address, "this client address", limits_.of_address, "--max-connections-per-address");
    }
    // One request may always come: the limit of a single body is that of its route. Small ones cost less than their connection.
    constexpr std::uint64_t small_body = 16 << 10;
    const auto exceeds = [&](const Use& use, std::uint64_t most) {
      return client.body_bytes > small_body && use.body_bytes > 0 && use.body_bytes + client.body_bytes > most;
    };
    if (exceeds(tenant, limits_.body_bytes / 2)) {
      return refuse(Limit::bodies, 429, "too_many_connections",
                    fmt::format("the tenant's in-flight request bodies would exceed {} MB (derived from --max-memory). "
                                "Hint: send smaller or fewer batches at a time",
                                limits_.body_bytes / 2 >> 20U));
    }
    if (exceeds(all_, limits_.body_bytes)) {
      return refuse(Limit::bodies, 503, "unavailable",
                    fmt::format("the server's in-flight request bodies would exceed {} MB (derived from --max-memory). "
                                "Hint: send smaller or fewer batches at a time",
                                limits_.body_bytes >> 20U));
    }
  }
  const std::size_t most = limits_.all - limits_.all / (client.administers ? new_share : reserved_share);
  if (all_.connections < most) return std::nullopt;
  return refuse(Limit::server, 503, "unavailable",
                fmt::format("the server has reached its limit of {} concurrent requests (--max-connections). Hint: "
                            "send fewer requests at a time, or raise the limit",
                            all_.connections));
}

}  // namespace varpulis::server
