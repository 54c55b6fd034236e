#pragma once
// Meters the events of a worker's connectors and clients against the quota shares that it leases from the leader.
#include <map>
#include <set>

#include "base/mutex.h"
#include "cluster/protocol.h"
#include "hosting/worker_values.h"
#include "tenancy/meter.h"

namespace varpulis::cluster {

/// Tenants are named by their families. Any thread.
class Allowances {
 public:
  /// Tenants that are not among them have no limit.
  void set(const std::vector<Share>& shares, std::int64_t now);
  /// Counts events that are in already.
  [[nodiscard]] hosting::Allowance allow(const std::string& tenant, std::uint64_t events, std::int64_t now);

  /// From the routing snapshot.
  struct Terms {
    tenancy::Quota quota;
    std::uint64_t saved_usage = 0;  // this month
    std::size_t workers = 1;        // which divide the rate equally until they have a share
  };
  /// Admits all events of a client's request, or none. A request may overdraw the share; later ones then wait.
  [[nodiscard]] tenancy::Admission take(const std::string& tenant, std::uint64_t events, const Terms& terms,
                                        std::int64_t now);
  /// The tenant's events this month, as far as this worker knows.
  [[nodiscard]] std::uint64_t usage(const std::string& tenant, std::uint64_t saved_usage) const;

  /// As in Report.
  [[nodiscard]] std::vector<std::string> throttled(std::int64_t now);
  [[nodiscard]] std::vector<std::string> take_limited();
  [[nodiscard]] std::map<std::string, std::uint64_t> events() const;

 private:
  struct Limit {
    Share share;
    double room = 0;            // events; negative: it has taken too many
    double connector_debt = 0;  // the overdraft after their last step, so that clients cannot starve them
    std::int64_t filled_at = 0, leased_at = 0;
    bool has_clients = false;

    void refill(std::int64_t now);
  };

  [[nodiscard]] tenancy::Admission admit(const std::string& tenant, std::uint64_t events, const Terms& terms,
                                         std::int64_t now) VARPULIS_REQUIRES(mutex_);

  mutable Mutex mutex_;
  std::set<std::string> limited_ VARPULIS_GUARDED_BY(mutex_);
  std::map<std::string, Limit> limits_ VARPULIS_GUARDED_BY(mutex_);
  std::map<std::string, std::uint64_t> events_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
