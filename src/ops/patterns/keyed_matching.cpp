// MatchOperator with a time per key. Such a pattern has no enumerators and no leading NOT.
#include "ops/patterns/match_operator.h"

namespace varpulis::ops {

void MatchOperator::reach_floor(const catalog::TimeStep& step, catalog::OperatorContext& context) {
  time_ = std::max(time_, step.time.ns);
  inferred_ = step.inferred;
  if (quiet_until_ <= time_) expire_due(context.end_of_input, {.position = step.position, .inferred = inferred_});
}

template <typename PartitionOf>
void MatchOperator::expire_key(PartitionOf partition_of, EventTime time, MatchCause cause) {
  cause.is_of_key = true;
  for (;;) {
    std::optional<Due> first;
    for (std::size_t m = 0; m < matchers_.size(); ++m) {
      const std::uint32_t partition = partition_of(m);
      const auto expiry = partition == data::KeyTable::none ? std::nullopt : matchers_[m].next_expiry_of(partition);
      if (!expiry || expiry->deadline >= time.ns) continue;
      if (!first ||
          std::tie(expiry->deadline, expiry->position) < std::tie(first->expiry.deadline, first->expiry.position))
        first = Due{.matching = m, .expiry = *expiry};
    }
    if (!first) return;
    cause.due = first->expiry.deadline;
    cause.first = static_cast<std::int64_t>(first->expiry.position);
    cause.list = ++list_;
    results_.set_cause(&matchers_[first->matching], cause);
    if (watch_) watch_->at_time(cause.due);
    matchers_[first->matching].expire_in(first->expiry.partition, events_, *matches_);
  }
}

void MatchOperator::take_keyed(std::uint32_t row, EventTime key_time, catalog::OperatorContext& /*context*/) {
  const auto partition_of = [&](std::size_t m) { return partitions_[m][row]; };
  expire_key(partition_of, key_time, {.index = row});
  take_row(row);
  // A row within the allowed lateness may open a partial match that is due already.
  if (events_.times[row] < key_time.ns) expire_key(partition_of, key_time, {.index = row});
}

void MatchOperator::reach_key(const KeyStep& step, catalog::OperatorContext& /*context*/) {
  expire_key([&](std::size_t m) { return matchers_[m].partitions().find(step.key, step.row, step.hash); }, step.time,
             {.position = step.firing.position, .deadline = step.firing.deadline.ns});
}

void MatchOperator::drop_fired_deadlines() {
  for (pattern::Matcher& matcher : matchers_) matcher.compact_expiries();
}

}  // namespace varpulis::ops
