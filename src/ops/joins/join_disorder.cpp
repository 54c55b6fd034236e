// Reports the rows that reach a join after a partner has expired.
#include "catalog/late_observer.h"
#include "ops/joins/join_operator.h"
#include "ops/rows/saturated_time.h"

namespace varpulis::ops {

void JoinOperator::begin_monitoring(const catalog::OperatorContext& context) {
  const catalog::LateObserver* const observer = context.evaluation.late_observer;
  is_monitored_ = observer != nullptr && observer->watches_deadlines();
}

std::uint64_t JoinOperator::short_hash_of(std::uint32_t key) const {
  return PairLog::short_hash(data::KeyTable::hash(keys_.key(key)));
}

void JoinOperator::note_expired(std::uint64_t short_hash, std::uint32_t source, std::int64_t time) {
  expired_keys_.add(short_hash + source, later_by(time, plan_->options.window));
}

bool JoinOperator::misses_partner(const JoinArrival& arrival) const {
  const JoinOptions& options = plan_->options;
  const std::int64_t deadline = std::max(arrival.time, later_by(earliest_partner(arrival), options.window));
  for (std::uint32_t source = 0; source < plan_->width(); ++source) {
    if (source == arrival.source) continue;
    // A newer row would have replaced the expired one anyway.
    if (!options.all_pairs && partners_[source] != JoinBuffer::none) continue;
    if (expired_keys_.expired_since(short_hash_of(arrival.key) + source, deadline, options.window)) return true;
  }
  return false;
}

}  // namespace varpulis::ops
