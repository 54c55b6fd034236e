#include "hosting/memory_budget.h"

#include <algorithm>

#include "engine/engine.h"

namespace varpulis::hosting {
namespace {

// Parts of the limit of the process.
constexpr std::uint64_t noticed_growth = 64;  // after which programs estimate their state again
constexpr std::uint64_t worth_stopping = 64;  // a tenant with less is not the cause
constexpr std::uint64_t always_free = 1024;   // a claim of less is granted without a look

// Each program gets a part of the prefetch memory that is left, because it cannot return any to later ones.
constexpr std::uint64_t prefetch_divisor = 5, prefetch_bytes_min = 1U << 20U, prefetch_bytes_max = 160U << 20U;
constexpr std::uint64_t buffer_bytes_min = 64U << 10U, pressed_buffer_bytes = 1U << 20U, buffer_bytes_max = 1U << 30U;

std::uint64_t megabytes(std::uint64_t bytes) { return bytes >> 20U; }

}  // namespace

MemoryBudget::Account::Account(MemoryBudget& budget, std::string tenant, std::function<void()> wake)
    : budget_(budget), tenant_(std::move(tenant)), wake_(std::move(wake)), used_then_(budget.used()) {
  const MutexLock lock(budget_.mutex_);
  place_ = budget_.accounts_.insert(budget_.accounts_.end(), this);
}

MemoryBudget::Account::~Account() {
  close();
  const MutexLock lock(budget_.mutex_);
  budget_.accounts_.erase(place_);
  if (has_verdict_) --budget_.stopped_;
}

bool MemoryBudget::Account::is_outdated() {
  const std::uint64_t used = budget_.used();
  used_then_ = std::min(used_then_, used);
  return used - used_then_ > budget_.noticed_bytes();
}

std::uint64_t MemoryBudget::noticed_bytes() const {
  return std::min(limits_.server / noticed_growth, std::min(limits_.program, limits_.tenant) / 8);
}

void MemoryBudget::Account::note(std::uint64_t bytes, std::string largest) {
  const MemoryLimits& limits = budget_.limits_;
  used_then_ = budget_.used();
  const MutexLock lock(budget_.mutex_);
  largest_ = std::move(largest);
  budget_.count(*this, bytes);
  if (has_verdict_ || bytes == 0) return;
  if (bytes > limits.program)
    return budget_.stop(*this, "pipeline_memory_limit", limits.program,
                        fmt::format("but the limit is {} MB (--max-program-memory)", megabytes(limits.program)));
  budget_.check_tenant(tenant_);
  if (bytes >= limits.server / always_free) budget_.check_process();
}

std::optional<MemoryPressure> MemoryBudget::Account::pressure(const engine::Statistics& statistics, std::int64_t now) {
  using Scope = MemoryPressure::Scope;
  constexpr double warning_ratio = 0.8;
  const LargestStream stream = growth_.observe(statistics, now);
  std::uint64_t current = 0;
  for (const engine::StreamStatistics& each : statistics.streams) current += each.state.bytes;

  const MutexLock lock(budget_.mutex_);
  if (has_verdict_) return std::nullopt;
  // The state may have grown since note().
  const std::uint64_t unnoted = current - std::min(current, bytes());
  std::optional<MemoryPressure> nearest;
  const auto is_nearer = [&](const MemoryPressure& each) {
    return each.limit_bytes > 0 && each.ratio() >= warning_ratio && (!nearest || each.ratio() > nearest->ratio());
  };
  const MemoryPressure own{Scope::pipeline, bytes() + unnoted, budget_.limits_.program};
  if (is_nearer(own)) nearest = own;
  const auto all = budget_.tenants_.find(tenant_);
  const std::uint64_t noted = all == budget_.tenants_.end() ? 0 : all->second;
  const MemoryPressure tenant{Scope::tenant, noted + unnoted, budget_.limits_.tenant};
  if (is_nearer(tenant) && (noted == 0 || own.used_bytes >= budget_.largest_of(tenant_).bytes())) nearest = tenant;
  const MemoryPressure server{Scope::server, budget_.without_buffers(budget_.used()), budget_.share(tight_percent)};
  if (is_nearer(server) && budget_.largest_of_process() == this) nearest = server;
  if (nearest) nearest->stream = stream;
  return nearest;
}

void MemoryBudget::Account::answer() {
  const MutexLock lock(budget_.mutex_);
  is_asked_ = false;
  budget_.check_tenant(tenant_);
}

Result<void> MemoryBudget::Account::verdict() const {
  if (!has_verdict_) return {};
  return Error(ErrorCode::limit_exceeded, cause().message);
}

Cause MemoryBudget::Account::cause() const {
  const MutexLock lock(budget_.mutex_);
  return verdict_;
}

void MemoryBudget::Account::leave_out(Cause why) {
  const MutexLock lock(budget_.mutex_);
  if (!has_verdict_) budget_.give_verdict(*this, std::move(why));
}

std::optional<std::uint64_t> MemoryBudget::Account::claim_in_turn(std::uint64_t wanted, std::uint64_t needed) {
  const MutexLock lock(budget_.mutex_);
  if (has_verdict_) return std::nullopt;
  if (budget_.take(*this, wanted)) return wanted;
  if (budget_.claimed_ > 0) return std::nullopt;
  const std::uint64_t used = budget_.used(), most = budget_.share(claimed_percent);
  if (const std::uint64_t free = most - std::min(most, used); free >= needed) {
    claimed_ += free;
    budget_.claimed_ += free;
    return free;
  }
  if (budget_.without_buffers(used) + needed > most) budget_.stop_largest(budget_.without_buffers(used) + needed);
  return std::nullopt;
}

Result<void> MemoryBudget::Account::claim_if_free(std::uint64_t bytes) {
  const MutexLock lock(budget_.mutex_);
  if (budget_.take(*this, bytes)) return {};
  return Error(ErrorCode::unavailable,
               fmt::format("the operation needs about {} MB of memory, more than the server has free; nothing was "
                           "changed. Hint: retry later, or increase --max-memory",
                           megabytes(bytes)));
}

void MemoryBudget::Account::release(std::uint64_t bytes) {
  const MutexLock lock(budget_.mutex_);
  bytes = std::min(bytes, claimed_);
  claimed_ -= bytes;
  budget_.claimed_ -= bytes;
  if (bytes >= budget_.limits_.server / noticed_growth) budget_.process_.trim();
}

void MemoryBudget::Account::open_buffers() {
  const MutexLock lock(budget_.mutex_);
  if (prefetch_bytes_ > 0) return;
  const std::uint64_t all = budget_.share(prefetch_percent), left = all - std::min(all, budget_.prefetch_bytes_);
  prefetch_bytes_ = std::clamp(left / prefetch_divisor, prefetch_bytes_min, prefetch_bytes_max);
  budget_.prefetch_bytes_ += prefetch_bytes_;
  ++budget_.buffering_accounts_;
}

std::size_t MemoryBudget::buffer_share(std::uint64_t percent) const {
  const std::uint64_t equal = share(percent) / std::max<std::uint64_t>(buffering_accounts_, 1);
  return std::clamp(equal, buffer_bytes_min, is_under_pressure() ? pressed_buffer_bytes : buffer_bytes_max);
}

void MemoryBudget::Account::close() {
  release();
  note_buffers(0);
  const MutexLock lock(budget_.mutex_);
  if (prefetch_bytes_ > 0) --budget_.buffering_accounts_;
  budget_.prefetch_bytes_ -= prefetch_bytes_.exchange(0);
  if (bytes_ >= budget_.limits_.server / always_free) budget_.process_.trim();
  budget_.count(*this, 0);
  budget_.check_tenant(tenant_);
}

void MemoryBudget::count(Account& account, std::uint64_t bytes) {
  std::uint64_t& sum = account.has_verdict_ ? leaving_ : tenants_[account.tenant_];
  sum += bytes - account.bytes_.exchange(bytes);
  if (sum == 0 && !account.has_verdict_) tenants_.erase(account.tenant_);
}

bool MemoryBudget::take(Account& account, std::uint64_t bytes) {
  if (bytes < limits_.server / always_free) return true;
  // What claims have taken of their bytes already counts twice, which errs on the safe side.
  const auto fits = [&](std::uint64_t used)
                        VARPULIS_REQUIRES(mutex_) { return used + claimed_ + bytes <= share(claimed_percent); };
  if (!fits(process_.used()) && (claimed_ > 0 || !fits(process_.trim()))) return false;
  account.claimed_ += bytes;
  claimed_ += bytes;
  return true;
}

MemoryBudget::Account& MemoryBudget::largest_of(const std::string& tenant) const {
  const auto size = [&](const Account* each) {
    return each->tenant_ == tenant && !each->has_verdict_ ? each->bytes() : 0;
  };
  return **std::ranges::max_element(accounts_, {}, size);
}

MemoryBudget::Account* MemoryBudget::largest_of_process() const {
  const auto tenant = std::ranges::max_element(tenants_, {}, [](const auto& each) { return each.second; });
  if (tenant == tenants_.end() || tenant->second < limits_.server / worth_stopping) return nullptr;
  return &largest_of(tenant->first);
}

/// What a program has noted may lag behind its state, so each of them looks again before the largest is chosen.
void MemoryBudget::check_tenant(const std::string& tenant) {
  const auto all = tenants_.find(tenant);
  if (all == tenants_.end() || all->second <= limits_.tenant) {
    asked_.erase(tenant);
    return;
  }
  const bool asks = asked_.insert(tenant).second;
  bool waits = false;
  for (Account* const each : accounts_) {
    // The only program of a tenant is its largest.
    if (each->tenant_ != tenant || each->has_verdict_ || each->bytes_ == 0 || each->bytes_ == all->second) continue;
    if (asks) {
      each->is_asked_ = true;
      each->wake_();
    }
    waits = waits || each->is_asked_;
  }
  if (waits) return;
  asked_.erase(tenant);
  stop(largest_of(tenant), "tenant_memory_limit", limits_.tenant,
       fmt::format("the most among the tenant's pipelines, which together need {} MB, but the limit is {} MB "
                   "(--max-tenant-memory)",
                   megabytes(all->second), megabytes(limits_.tenant)));
}

void MemoryBudget::look() {
  const MutexLock lock(mutex_);
  check_process();
}

void MemoryBudget::check_process() {
  const std::uint64_t most = share(claimed_ > 0 ? short_percent : tight_percent);
  if (leaving_ > 0 || without_buffers(process_.used()) <= most) return;
  const std::uint64_t used = without_buffers(process_.trim());
  std::uint64_t states = 0;
  for (const auto& [tenant, bytes] : tenants_) states += bytes;
  // Otherwise requests or the allocator are the cause, and no pipeline is to blame.
  if (used > most && 2 * states > used) stop_largest(used);
}

void MemoryBudget::stop_largest(std::uint64_t needed) {
  // One at a time: what it gives back may be enough.
  if (leaving_ > 0) return;
  Account* const largest = largest_of_process();
  if (largest == nullptr) return;
  stop(*largest, "server_memory_limit", limits_.server,
       fmt::format("and the server is low on memory, needing {} of {} MB (--max-memory); this is the largest pipeline "
                   "of the tenant that uses the "
                   "most",
                   megabytes(needed), megabytes(limits_.server)));
}

void MemoryBudget::stop(Account& account, CauseCode code, std::uint64_t limit, std::string_view why) {
  const std::uint64_t bytes = account.bytes_;
  const std::string where =
      account.largest_.empty() ? std::string() : fmt::format("; the largest consumer is {}", account.largest_);
  const std::string message = fmt::format(
      "the pipeline's state needs {} MB of memory, {}{}. Hint: bound the state with `.within`, smaller windows or "
      "fewer keys",
      megabytes(bytes), why, where);
  give_verdict(account, {.code = code, .message = message, .limit_bytes = limit});
}

void MemoryBudget::give_verdict(Account& account, Cause verdict) {
  const std::uint64_t bytes = account.bytes_;
  account.verdict_ = std::move(verdict);
  count(account, 0);
  account.has_verdict_ = true;
  count(account, bytes);
  ++stopped_;
  account.wake_();
}

Error MemoryBudget::refusal() {
  return {
      ErrorCode::unavailable,
      "the server is low on memory, so the entire request was rejected. Hint: retry later, or increase --max-memory"};
}

}  // namespace varpulis::hosting
