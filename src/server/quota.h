#pragma once
// How many events tenants take in, wherever those come from, and the answer to a client with too many.
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/mutex.h"
#include "hosting/worker_values.h"
#include "server/call.h"
#include "tenancy/meter.h"
#include "tenancy/tiers.h"

namespace varpulis::server {

/// What new tenants may use, and those that change their tier. Any thread.
class CurrentTiers {
 public:
  explicit CurrentTiers(tenancy::Tiers tiers) : tiers_(std::move(tiers)) {}
  [[nodiscard]] tenancy::Quota quota_of(std::string_view tier) const;
  void change(tenancy::Tiers tiers);

 private:
  mutable Mutex mutex_;
  tenancy::Tiers tiers_ VARPULIS_GUARDED_BY(mutex_);
};

/// Replaces the meter on a worker, which has only a share of each quota. `saved`: the month's usage in the directory.
class QuotaLease {
 public:
  virtual ~QuotaLease() = default;
  [[nodiscard]] virtual tenancy::Admission take(const tenancy::Tenant& tenant, std::uint64_t events,
                                                std::uint64_t saved) = 0;
  [[nodiscard]] virtual std::uint64_t usage(const std::string& tenant, std::uint64_t saved) const = 0;
};

/// An event counts once for each program that takes it, and for sub-tenants together with their tenant. Any thread.
class Quotas {
 public:
  /// `directory`, `clock` and `lease` outlive it.
  Quotas(tenancy::Directory& directory, Clock& clock, tenancy::Tiers given_tiers = {}, QuotaLease* lease = nullptr);

  struct Refusal {
    std::string_view code;  // `rate_limited`, `usage_limit_exceeded`
    std::string sentence;   // which limit it was
    std::int64_t retry_after_s = 1;
  };
  struct Answer {
    std::optional<Refusal> refusal;
    std::string warning = {};  // most of the month is used
  };
  /// Events that a client hands over: all of them or none.
  [[nodiscard]] Answer take(std::string_view tenant, std::uint64_t events);
  /// The same for a request. Gives further headers of its answer; nothing: it was refused.
  [[nodiscard]] std::optional<std::string> take(const Call& call, std::uint64_t events);
  /// Counts events of connectors, which can wait.
  [[nodiscard]] hosting::Allowance allow(const std::string& tenant, std::uint64_t events);

  /// Records that the quota has rejected or delayed events. take() does so itself.
  void note_limited(std::string_view tenant);
  /// When that last happened, as Clock::now().
  [[nodiscard]] std::optional<std::int64_t> limited_at(std::string_view tenant) const;

  [[nodiscard]] std::uint64_t events_of_month(std::string_view tenant) const;
  /// As Meter::add_usage().
  void add_usage(std::string_view family, std::uint64_t events) { meter_.add_usage(family, events, clock_.date()); }
  /// Saves what was counted. Now and then, and at the end.
  [[nodiscard]] Result<void> save() { return meter_.flush(); }

  CurrentTiers tiers;

 private:
  [[nodiscard]] tenancy::Admission admit(std::string_view family, std::uint64_t events);
  [[nodiscard]] tenancy::Moment moment() const { return {.now = clock_.now(), .date = clock_.date()}; }

  tenancy::Directory& directory_;
  Clock& clock_;
  tenancy::Meter meter_;
  QuotaLease* lease_;
  mutable Mutex mutex_;
  std::map<std::string, std::int64_t, std::less<>> limited_at_ VARPULIS_GUARDED_BY(mutex_);  // by family
};

}  // namespace varpulis::server
