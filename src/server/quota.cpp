#include "server/quota.h"

#include <algorithm>

#include "base/time.h"

namespace varpulis::server {
namespace {

using Admitted = tenancy::Admission::Answer;

// A limit may be raised before the month ends.
constexpr std::int64_t longest_retry_s = 3600, ask_interval = ns_per_s;

tenancy::Quota quota_of(const tenancy::Directory& directory, std::string_view tenant) {
  const std::shared_ptr<const tenancy::Tenant> known = directory.tenant(tenant);
  return known ? known->quota : tenancy::Quota{};
}

}  // namespace

tenancy::Quota CurrentTiers::quota_of(std::string_view tier) const {
  const MutexLock lock(mutex_);
  return tiers_.quota_of(tier);
}

void CurrentTiers::change(tenancy::Tiers tiers) {
  const MutexLock lock(mutex_);
  tiers_ = std::move(tiers);
}

Quotas::Quotas(tenancy::Directory& directory, Clock& clock, tenancy::Tiers given_tiers, QuotaLease* lease)
    : tiers(std::move(given_tiers)), directory_(directory), clock_(clock), meter_(directory), lease_(lease) {}

tenancy::Admission Quotas::admit(std::string_view family, std::uint64_t events) {
  if (lease_ == nullptr) return meter_.take(family, events, moment());
  const std::shared_ptr<const tenancy::Tenant> tenant = directory_.tenant(family);
  if (!tenant) return {.answer = Admitted::no_tenant};
  return lease_->take(*tenant, events, meter_.usage(family, clock_.date()));
}

std::uint64_t Quotas::events_of_month(std::string_view tenant) const {
  const std::string_view family = tenancy::family_of(tenant);
  const std::uint64_t events = meter_.usage(family, clock_.date());
  return lease_ == nullptr ? events : lease_->usage(std::string(family), events);
}

void Quotas::note_limited(std::string_view tenant) {
  const MutexLock lock(mutex_);
  limited_at_[std::string(tenancy::family_of(tenant))] = clock_.now();
}

std::optional<std::int64_t> Quotas::limited_at(std::string_view tenant) const {
  const MutexLock lock(mutex_);
  const auto found = limited_at_.find(tenancy::family_of(tenant));
  return found == limited_at_.end() ? std::nullopt : std::optional(found->second);
}

Quotas::Answer Quotas::take(std::string_view tenant, std::uint64_t events) {
  const tenancy::Admission admission = admit(tenancy::family_of(tenant), events);
  if (admission.answer == Admitted::taken && !admission.is_near_limit) return {};
  if (admission.answer != Admitted::taken && events > 0) note_limited(tenant);
  const tenancy::Quota quota = quota_of(directory_, tenancy::family_of(tenant));
  const std::int64_t retry_after_s = std::clamp<std::int64_t>((admission.wait_ns + ns_per_s - 1) / ns_per_s, 1, longest_retry_s);
  switch (admission.answer) {
    case Admitted::taken: break;
    case Admitted::too_fast:
      return {.refusal = Refusal{.code = "rate_limited",
                                 .sentence = fmt::format(
                                     "rate limit exceeded: the tenant's quota is {} events per second. Hint: send more "
                                     "slowly, or ask an administrator for a higher quota",
                                     quota.events_per_second_max),
                                 .retry_after_s = retry_after_s}};
    case Admitted::month_is_used_up:
      return {.refusal =
                  Refusal{.code = "usage_limit_exceeded",
                          .sentence = fmt::format(
                              "monthly limit exceeded: {} of {} events used, and the request has {} more. Hint: ask an "
                              "administrator for a higher quota",
                              events_of_month(tenant), quota.events_per_month_max, events),
                          .retry_after_s = retry_after_s}};
    case Admitted::no_tenant:
      return {.refusal = Refusal{.code = "tenant_not_found",
                                 .sentence = "the tenant has been removed. Hint: contact the server administrator"}};
  }
  return {.refusal = {},
          .warning = fmt::format("{} of {} monthly events used", events_of_month(tenant), quota.events_per_month_max)};
}

std::optional<std::string> Quotas::take(const Call& call, std::uint64_t events) {
  const Answer answer = take(call.caller.tenant, events);
  if (answer.refusal) {
    call.refuse(429, answer.refusal->code, answer.refusal->sentence, fmt::format("Retry-After: {}\r\n", answer.refusal->retry_after_s));
    return std::nullopt;
  }
  return answer.warning.empty() ? std::string() : fmt::format("X-Usage-Warning: {}\r\n", answer.warning);
}

hosting::Allowance Quotas::allow(const std::string& tenant, std::uint64_t events) {
  const tenancy::Admission admission = meter_.count(tenancy::family_of(tenant), events, moment());
  const tenancy::Quota quota = quota_of(directory_, tenancy::family_of(tenant));
  hosting::Allowance allowance{.wait_ns = std::min(admission.wait_ns, ask_interval)};
  // Small steps: a client that sends events to the same program does not wait for long.
  if (quota.events_per_second_max != 0) allowance.events_max = std::max<std::uint64_t>(quota.events_per_second_max / 10, 1);
  if (admission.answer == Admitted::too_fast) {
    allowance.wait_ns = admission.wait_ns;
    allowance.why = fmt::format("connector input is throttled to the tenant's quota of {} events per second",
                                quota.events_per_second_max);
  }
  if (admission.answer == Admitted::month_is_used_up) {
    allowance.why = fmt::format(
        "connector input is suspended: the monthly quota of {} events is used up. Hint: wait for the next month, or "
        "ask "
        "an administrator for a higher quota",
        quota.events_per_month_max);
  }
  if (admission.answer == Admitted::no_tenant) allowance.wait_ns = ask_interval;
  return allowance;
}

}  // namespace varpulis::server
