#include "cluster/worker/allowances.h"

namespace varpulis::cluster {

void Allowances::set(const std::vector<Share>& shares, std::int64_t now) {
  const MutexLock lock(mutex_);
  std::map<std::string, Limit> before = std::exchange(limits_, {});
  for (const Share& share : shares) {
    Limit& limit = limits_[share.tenant] =
        before.try_emplace(share.tenant, Limit{.share = {}, .filled_at = now}).first->second;
    limit.share = share;
  }
}

hosting::Allowance Allowances::allow(const std::string& tenant, std::uint64_t events, std::int64_t now) {
  const MutexLock lock(mutex_);
  if (events > 0) events_[tenant] += events;
  const auto found = limits_.find(tenant);
  if (found == limits_.end()) return {};
  Limit& limit = found->second;
  if (!limit.share.why_none.empty()) return {.wait_ns = ns_per_s, .why = limit.share.why_none};
  if (limit.share.events_per_second == 0) return {};
  const auto rate = static_cast<double>(limit.share.events_per_second);
  const double seconds = static_cast<double>(now - std::exchange(limit.filled_at, now)) / 1e9;
  limit.room = std::min(limit.room + rate * seconds, rate) - static_cast<double>(events);
  hosting::Allowance allowance{.events_max = std::max<std::uint64_t>(limit.share.events_per_second / 10, 1)};
  if (limit.room >= 0) return allowance;
  // The share may grow meanwhile.
  allowance.wait_ns = std::min(static_cast<std::int64_t>(-limit.room / rate * 1e9), ns_per_s);
  allowance.why =
      "connector input is throttled: the tenant has reached its events-per-second quota, which all nodes of the "
      "cluster share";
  return allowance;
}

std::map<std::string, std::uint64_t> Allowances::events() const {
  const MutexLock lock(mutex_);
  return events_;
}

}  // namespace varpulis::cluster
