#include "cluster/worker/allowances.h"

namespace varpulis::cluster {

void Allowances::Limit::refill(std::int64_t now) {
  const auto rate = static_cast<double>(share.events_per_second);
  const double earned = rate * (static_cast<double>(now - std::exchange(filled_at, now)) / 1e9);
  room = std::min(room + earned, rate);
  connector_debt -= earned;
}

void Allowances::set(const std::vector<Share>& shares, std::int64_t now) {
  const MutexLock lock(mutex_);
  std::map<std::string, Limit> before = std::exchange(limits_, {});
  for (const Share& share : shares) {
    Limit& limit = limits_[share.tenant] =
        before.try_emplace(share.tenant, Limit{.share = {}, .filled_at = now}).first->second;
    limit.share = share;
    limit.leased_at = now;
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
  limit.refill(now);
  limit.room -= static_cast<double>(events);
  if (events > 0) limit.connector_debt = -limit.room;
  hosting::Allowance allowance{.events_max = std::max<std::uint64_t>(limit.share.events_per_second / 10, 1)};
  if (limit.connector_debt <= 0) return allowance;
  if (events > 0) limited_.insert(tenant);
  // The share may grow meanwhile.
  allowance.wait_ns = std::min(static_cast<std::int64_t>(limit.connector_debt / rate * 1e9), ns_per_s);
  allowance.why =
      "connector input is throttled: the tenant has reached its events-per-second quota, which all nodes of the "
      "cluster share";
  return allowance;
}

tenancy::Admission Allowances::take(const std::string& tenant, std::uint64_t events, const Terms& terms,
                                    std::int64_t now) {
  const MutexLock lock(mutex_);
  const tenancy::Admission admission = admit(tenant, events, terms, now);
  if (events > 0 && admission.answer != tenancy::Admission::Answer::taken) limited_.insert(tenant);
  return admission;
}

std::vector<std::string> Allowances::take_limited() {
  const MutexLock lock(mutex_);
  const std::set<std::string> tenants = std::exchange(limited_, {});
  return {tenants.begin(), tenants.end()};
}

tenancy::Admission Allowances::admit(const std::string& tenant, std::uint64_t events, const Terms& terms,
                                     std::int64_t now) {
  using Answer = tenancy::Admission::Answer;
  // Neither a suspension nor a small share may last for a whole outage of the leader.
  constexpr std::int64_t lease_time = 2 * ns_per_s;
  const std::uint64_t rate_max = terms.quota.events_per_second_max, month_max = terms.quota.events_per_month_max;
  std::uint64_t& counted = events_[tenant];
  const auto [found, is_new] = limits_.try_emplace(tenant);
  Limit& limit = found->second;
  if (is_new)
    limit = {.share = {.tenant = tenant, .month_events = terms.saved_usage, .reported_events = counted},
             .filled_at = now};
  const std::uint64_t used = limit.share.month_events + counted - limit.share.reported_events + events;
  if (month_max != 0 && used > month_max) return {.answer = Answer::month_is_used_up, .wait_ns = ns_per_hour};
  if (rate_max != 0) {
    const bool is_leased = now - limit.leased_at < lease_time;
    if (is_leased && !limit.share.why_none.empty()) return {.answer = Answer::too_fast, .wait_ns = ns_per_s};
    const auto equal_part = std::max<std::uint64_t>(rate_max / std::max<std::size_t>(terms.workers, 1), 1);
    if (!is_leased || limit.share.events_per_second == 0)
      limit.share.events_per_second = std::max(limit.share.events_per_second, equal_part);
    const auto rate = static_cast<double>(limit.share.events_per_second);
    // As on a single server, clients start with a full bucket.
    if (!std::exchange(limit.has_clients, true)) limit.room += rate;
    limit.refill(now);
    // The share of a quiet worker can be tiny until its next heartbeat, and busy connectors overdraw it by a tenth.
    if (limit.room <= -std::max(static_cast<double>(equal_part), rate / 10))
      return {.answer = Answer::too_fast,
              .wait_ns = static_cast<std::int64_t>(-limit.room / static_cast<double>(rate_max) * 1e9)};
    limit.room -= static_cast<double>(events);
  }
  counted += events;
  return {.is_near_limit = month_max != 0 && used >= month_max - month_max / 5};
}

std::uint64_t Allowances::usage(const std::string& tenant, std::uint64_t saved_usage) const {
  const MutexLock lock(mutex_);
  const auto limit = limits_.find(tenant);
  const auto counted = events_.find(tenant);
  if (limit == limits_.end() || counted == events_.end()) return saved_usage;
  return limit->second.share.month_events + counted->second - limit->second.share.reported_events;
}

std::vector<std::string> Allowances::throttled(std::int64_t now) {
  std::vector<std::string> tenants;
  const MutexLock lock(mutex_);
  for (auto& [tenant, limit] : limits_) {
    limit.refill(now);
    if (limit.room < 0) tenants.push_back(tenant);
  }
  return tenants;
}

std::map<std::string, std::uint64_t> Allowances::events() const {
  const MutexLock lock(mutex_);
  return events_;
}

}  // namespace varpulis::cluster
