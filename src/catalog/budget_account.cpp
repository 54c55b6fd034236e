#include "catalog/budget_account.h"

#include <algorithm>

#include "base/mutex.h"

namespace varpulis::catalog {
namespace {

constexpr std::string_view budget_section = "budget";

}  // namespace

struct BudgetAccount::Pool {
  struct Size {
    std::uint64_t first_period = 0;  // in which it affects the limits
    std::uint64_t units = 0;
  };
  /// Sizes are published one lag ahead, and the slowest reader is one lag behind.
  static constexpr std::size_t history_max = 2 * lag_periods + 2;

  [[nodiscard]] std::uint64_t units_in(std::uint64_t period, std::size_t account) const {
    const std::vector<Size>& history = histories[account];
    const auto next = std::ranges::upper_bound(history, period, {}, &Size::first_period);
    return next == history.begin() ? 0 : std::prev(next)->units;
  }

  Mutex mutex;  // an account is the only writer of its history, and may read it without the lock
  std::vector<std::vector<Size>> histories;
};

void BudgetAccount::pool(std::span<BudgetAccount* const> accounts, std::size_t shares) {
  if (shares < 2) return;
  const auto shared = std::make_shared<Pool>();
  shared->histories.resize(accounts.size());
  for (std::size_t i = 0; i < accounts.size(); ++i) {
    accounts[i]->pool_ = shared;
    accounts[i]->index_ = i;
    accounts[i]->shares_ = shares;
  }
}

void BudgetAccount::publish(std::uint64_t units, std::uint64_t first_period) {
  units_ = units;
  if (!pool_) return;
  const MutexLock lock(pool_->mutex);
  std::vector<Pool::Size>& history = pool_->histories[index_];
  while (!history.empty() && history.back().first_period >= first_period) history.pop_back();
  if (history.size() == Pool::history_max) history.erase(history.begin());
  history.push_back({.first_period = first_period, .units = units});
}

std::uint64_t BudgetAccount::limit(std::uint32_t position, const OperatorContext& context) {
  if (!pool_) return context.evaluation.memory_budget;
  const std::uint64_t period = period_of(position, context);
  if (period == limit_period_) return limit_;
  const MutexLock lock(pool_->mutex);
  std::uint64_t all = 0;
  for (std::size_t i = 0; i < pool_->histories.size(); ++i) all += pool_->units_in(period, i);
  const std::uint64_t own = pool_->units_in(period, index_), budget = total(context);
  const std::uint64_t proportional = all == 0 ? 0 : budget / all * own + budget % all * own / all;
  limit_ = std::max(context.evaluation.memory_budget, proportional);
  limit_period_ = period;
  return limit_;
}

void BudgetAccount::save(state::SnapshotWriter& to) const {
  if (!pool_ || pool_->histories[index_].empty()) return;
  to.section(budget_section);
  to.put(std::uint64_t{pool_->histories[index_].size()});
  for (const Pool::Size& size : pool_->histories[index_]) {
    to.put(size.first_period);
    to.put(size.units);
  }
}

Result<void> BudgetAccount::load(state::SnapshotReader& from, std::uint64_t bytes) {
  if (pool_) pool_->histories[index_].clear();
  units_ = 0;
  limit_period_ = UINT64_MAX;
  // In the format of release 0.1, the state of the next operator may follow.
  if (from.at_end() || !state::SnapshotReader(from).section(budget_section)) {
    if (bytes >= unit_bytes) publish(bytes / unit_bytes, 0);
    return {};
  }
  VARPULIS_CHECK(from.section(budget_section));
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  for (; count > 0; --count) {
    Pool::Size size;
    VARPULIS_CHECK(from.get_numbers(size.first_period, size.units));
    publish(size.units, size.first_period);
  }
  return {};
}

}  // namespace varpulis::catalog
