// Detects events that arrive after the deadline of a run that they could have continued or cancelled.
#include <bit>

#include "pattern/bound.h"
#include "pattern/runs/matcher.h"

namespace varpulis::pattern {
namespace {

/// Such a pattern may be sharded by the compared field, which ExpiredRuns does not know.
bool is_correlated_negation(const Program& program, std::uint32_t item) {
  return !program.partitioned && !(program.condition(item).keys.empty() && program.condition(item).equalities.empty());
}

template <typename ValueOf>
std::uint64_t negation_key_hash(const Program& program, std::uint32_t item, ValueOf value_of) {
  std::uint64_t hash = item;
  for (const Equality& key : program.condition(item).keys) {
    const data::Value value = value_of(key);
    hash = hash * 31 + data::KeyTable::hash({&value, 1});
  }
  return hash;
}

}  // namespace

void Matcher::note_expired(std::uint32_t run, std::int64_t deadline) {
  expired_.add(deadline, [&] { return runs_.partitions().key(runs_.run(run).partition)[0]; });
  const auto value_of = [&](const Equality& key) { return runs_.captured(run)[key.slot]; };
  for (std::uint64_t bits = expiry_matters_ ? negation_bits_ : 0; bits != 0; bits &= bits - 1) {
    const auto item = static_cast<std::uint32_t>(std::countr_zero(bits));
    if (is_correlated_negation(program_, item))
      expired_keys_.add(negation_key_hash(program_, item, value_of), deadline);
  }
}

void Matcher::note_delayed(std::uint32_t event, std::int64_t now, const Events& events) {
  const std::int64_t time = events.times[event];
  const std::uint64_t steps = events.items[event] & step_bits_ & ~openers_;
  // A run that expires without a result ends the same way whether or not it is cancelled.
  const std::uint64_t negations = expiry_matters_ ? events.items[event] & negation_bits_ : 0;
  const bool has_expired = (steps | negations) != 0 &&
                           expired_.reach(time, [&] { return runs_.partitions().key(events.partitions[event])[0]; });
  const auto value_of = [&](const Equality& key) { return events.key(key.column, event); };
  const auto window = static_cast<std::uint64_t>(*program_.within);
  bool is_counted = has_expired && steps != 0;
  bool is_missed = (events.items[event] & openers_) != 0 && deadline_of(time, *program_.within) < now;
  for (std::uint64_t bits = has_expired ? negations : 0; bits != 0; bits &= bits - 1) {
    const auto item = static_cast<std::uint32_t>(std::countr_zero(bits));
    if (!is_correlated_negation(program_, item)) is_counted = true;
    else if (expired_keys_.expired_since(negation_key_hash(program_, item, value_of), time, window)) is_missed = true;
  }
  if (is_counted) ++out_of_order_;
  else if (is_missed) missed_deadlines_.push_back(event);
}

}  // namespace varpulis::pattern
