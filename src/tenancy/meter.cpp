#include "tenancy/meter.h"

#include <mutex>

#include "base/mutex.h"
#include "base/shared_mutex.h"
#include "base/time.h"

namespace varpulis::tenancy {
namespace {

/// ns since 1970 at which a month begins.
std::int64_t beginning_of(std::int64_t month) {
  const std::optional<EventTime> time = event_time({.year = 1970 + month / 12, .month = static_cast<int>(month % 12) + 1});
  return time ? time->ns : std::numeric_limits<std::int64_t>::max();
}

/// What a quota gives events, which it limits.
std::int64_t time_of(std::uint64_t events, const Quota& quota) {
  constexpr double longest_wait_ns = 1e9 * 86'400;
  return static_cast<std::int64_t>(std::min(static_cast<double>(events) * 1e9 / static_cast<double>(quota.events_per_second_max), longest_wait_ns));
}

}  // namespace

struct Meter::State {
  /// A month of the calendar.
  struct Month {
    std::int64_t number = 0;  // since January 1970
    std::int64_t begin = 0;   // ns since 1970
    std::int64_t end = 0;

    /// What is before 1970 belongs to its first month.
    static Month of(std::int64_t date) {
      const CivilTime civil = civil_time({std::max<std::int64_t>(date, 0)});
      const std::int64_t months = (civil.year - 1970) * 12 + civil.month - 1;
      return {.number = months, .begin = beginning_of(months), .end = beginning_of(months + 1)};
    }
  };

  struct Account {
    Mutex guard;
    Month month VARPULIS_GUARDED_BY(guard);
    std::uint64_t events VARPULIS_GUARDED_BY(guard) =
        0;  // of this month, those that are not in the directory yet included
    std::map<std::int64_t, std::uint64_t> unsaved VARPULIS_GUARDED_BY(guard);  // by month
    std::int64_t bucket_is_full_at VARPULIS_GUARDED_BY(guard) = 0;             // by the clock that never goes back

    /// Makes `month` that of a date.
    void turn_to(std::int64_t date, std::string_view tenant, const Directory& saved) VARPULIS_REQUIRES(guard) {
      if (date >= month.begin && date < month.end) return;
      month = Month::of(date);
      count_anew(tenant, saved);
    }
    void count_anew(std::string_view tenant, const Directory& saved) VARPULIS_REQUIRES(guard) {
      const auto waiting = unsaved.find(month.number);
      events = saved.events_of(tenant, month.number) + (waiting == unsaved.end() ? 0 : waiting->second);
    }
  };
  using AccountPointer = std::shared_ptr<Account>;

  Directory& directory;
  mutable SharedMutex guard;  // of the map alone
  std::map<std::string, AccountPointer, std::less<>> accounts;
  Mutex flushing;

  explicit State(Directory& of) : directory(of) {}

  /// Null: there is none.
  [[nodiscard]] AccountPointer find(std::string_view tenant) const {
    const std::shared_lock lock(guard);
    const auto found = accounts.find(tenant);
    return found == accounts.end() ? nullptr : found->second;
  }
  AccountPointer find_or_make(std::string_view tenant) {
    if (AccountPointer found = find(tenant)) return found;
    const std::unique_lock lock(guard);
    AccountPointer& account = accounts[std::string(tenant)];
    if (!account) account = std::make_shared<Account>();
    return account;
  }
};

Meter::Meter(Directory& directory) : state_(std::make_unique<State>(directory)) {}
Meter::~Meter() = default;

Admission Meter::take(std::string_view tenant, std::uint64_t events, Moment at) {
  const std::shared_ptr<const Tenant> known = state_->directory.tenant(tenant);
  if (!known) return {.answer = Admission::Answer::no_tenant};
  const Quota& quota = known->quota;
  const State::AccountPointer account = state_->find_or_make(tenant);
  const MutexLock lock(account->guard);
  account->turn_to(at.date, tenant, state_->directory);

  Admission admission;
  const std::uint64_t month_max = quota.events_per_month_max;
  if (month_max != 0) {
    if (events > month_max || account->events > month_max - events) {
      return {.answer = Admission::Answer::month_is_used_up, .wait_ns = account->month.end - at.date, .is_near_limit = true};
    }
    admission.is_near_limit = account->events + events >= month_max - month_max / 5;
  }
  if (quota.events_per_second_max != 0) {
    // The bucket holds a second's worth; what is taken moves the moment at which it is full again.
    const std::int64_t cost_ns = time_of(events, quota);
    const std::int64_t full_at = std::max(account->bucket_is_full_at, at.now);
    const std::int64_t wait_ns = full_at + std::min(cost_ns, ns_per_s) - ns_per_s - at.now;
    if (wait_ns > 0) return {.answer = Admission::Answer::too_fast, .wait_ns = wait_ns, .is_near_limit = admission.is_near_limit};
    account->bucket_is_full_at = full_at + cost_ns;
  }
  account->events += events;
  account->unsaved[account->month.number] += events;
  return admission;
}

Admission Meter::count(std::string_view tenant, std::uint64_t events, Moment at) {
  const std::shared_ptr<const Tenant> known = state_->directory.tenant(tenant);
  if (!known) return {.answer = Admission::Answer::no_tenant};
  const Quota& quota = known->quota;
  const State::AccountPointer account = state_->find_or_make(tenant);
  const MutexLock lock(account->guard);
  account->turn_to(at.date, tenant, state_->directory);
  if (events > 0) {
    account->events += events;
    account->unsaved[account->month.number] += events;
  }
  const std::uint64_t month_max = quota.events_per_month_max;
  if (month_max != 0 && account->events >= month_max) {
    return {.answer = Admission::Answer::month_is_used_up, .wait_ns = account->month.end - at.date, .is_near_limit = true};
  }
  Admission admission{.is_near_limit = month_max != 0 && account->events >= month_max - month_max / 5};
  if (events == 0 || quota.events_per_second_max == 0) return admission;
  account->bucket_is_full_at = std::max(account->bucket_is_full_at, at.now) + time_of(events, quota);
  admission.wait_ns = std::max<std::int64_t>(account->bucket_is_full_at - at.now - ns_per_s + ns_per_s / 10, 0);
  if (admission.wait_ns > 0) admission.answer = Admission::Answer::too_fast;
  return admission;
}

void Meter::add_usage(std::string_view tenant, std::uint64_t events, std::int64_t date) {
  const State::AccountPointer account = state_->find_or_make(tenant);
  const MutexLock lock(account->guard);
  account->turn_to(date, tenant, state_->directory);
  account->events += events;
  if (events > 0) account->unsaved[account->month.number] += events;
}

std::uint64_t Meter::usage(std::string_view tenant, std::int64_t date) const {
  const State::AccountPointer account = state_->find(tenant);
  if (!account) return state_->directory.events_of(tenant, State::Month::of(date).number);
  const MutexLock lock(account->guard);
  account->turn_to(date, tenant, state_->directory);
  return account->events;
}

Result<void> Meter::flush() {
  const MutexLock flushing(state_->flushing);
  std::map<std::string, State::AccountPointer, std::less<>> accounts;
  {
    const std::unique_lock lock(state_->guard);
    std::erase_if(state_->accounts, [&](const auto& entry) { return !state_->directory.tenant(entry.first); });
    accounts = state_->accounts;
  }
  AddUsage command;
  for (const auto& [tenant, account] : accounts) {
    const MutexLock lock(account->guard);
    for (const auto& [month, events] : account->unsaved) {
      if (events != 0) command.usage.push_back({.tenant = tenant, .month = month, .events = events});
    }
  }
  if (command.usage.empty()) return {};
  VARPULIS_CHECK(state_->directory.apply_and_wait(command));
  for (const Usage& saved : command.usage) {
    State::Account& account = *accounts[saved.tenant];
    const MutexLock lock(account.guard);
    const auto unsaved = account.unsaved.find(saved.month);
    unsaved->second -= saved.events;
    if (unsaved->second == 0) account.unsaved.erase(unsaved);
    // Others may have counted, too.
    account.count_anew(saved.tenant, state_->directory);
  }
  return {};
}

}  // namespace varpulis::tenancy
