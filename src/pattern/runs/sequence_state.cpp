#include "pattern/runs/sequence_state.h"

#include <cmath>
#include <unordered_map>

#include "data/compare.h"
#include "data/resident_bytes.h"

namespace varpulis::pattern {

using data::Value;

/// Values that differ under `==`.
class SequenceState::Distinct {
 public:
  void add(const Value& value) {
    const std::uint64_t hash = data::hash(value);
    const auto [begin, end] = values_.equal_range(hash);
    for (auto at = begin; at != end; ++at) {
      if (data::equal(at->second, value)) return;
    }
    values_.emplace(hash, value);
  }
  [[nodiscard]] std::size_t size() const { return values_.size(); }
  /// Assumes that all values are about as large as one of them.
  [[nodiscard]] std::uint64_t bytes() const {
    if (values_.empty()) return 0;
    const std::uint64_t node = data::allocation_bytes(sizeof(void*) + sizeof(std::uint64_t) + sizeof(Value));
    return values_.bucket_count() * sizeof(void*) + size() * (node + data::owned_bytes(values_.begin()->second));
  }

 private:
  std::unordered_multimap<std::uint64_t, Value> values_;
};

/// Behind one pointer, because the size of a SequenceState counts toward `--max-state-memory`.
struct SequenceState::Extras {
  Distinct distinct;
  std::unique_ptr<Spread> spread;
};

SequenceState::SequenceState() = default;
SequenceState::SequenceState(SequenceState&&) noexcept = default;
SequenceState& SequenceState::operator=(SequenceState&&) noexcept = default;
SequenceState::~SequenceState() = default;

bool is_summed(const Value& value) { return value.is_number() && !std::isnan(value.as_double()); }

std::uint64_t SequenceState::heap_bytes() const {
  return (sum_ ? data::allocation_bytes(sizeof(sums::Sum)) : 0) +
         (extras_ ? data::allocation_bytes(sizeof(Extras)) + extras_->distinct.bytes() : 0) +
         (extras_ && extras_->spread ? data::allocation_bytes(sizeof(Spread)) : 0);
}

void SequenceState::reset() { *this = SequenceState(); }

void SequenceState::add(const SequenceValue& of, const Value& value, std::uint32_t element) {
  using enum SequenceValue::Kind;
  const auto place = static_cast<std::int64_t>(events_++);
  switch (of.kind) {
    case count:
      if (!value.is_absent()) ++present_;
      return;
    case sum:
    case avg: {
      const Value taken = quantities_.take(value);
      if (!is_summed(taken)) return;
      ++numbers_;
      if (!sum_) sum_ = std::make_unique<sums::Sum>();
      sum_->add(taken);
      return;
    }
    case min:
    case max: {
      const Value taken = quantities_.take(value);
      if (!is_summed(taken)) return;
      if (numbers_++ == 0 || is_more_extreme(taken, extreme_, of.kind == max)) extreme_ = taken;
      return;
    }
    case distinct_count:
      if (value.is_missing()) return;
      if (!extras_) extras_ = std::make_unique<Extras>();
      extras_->distinct.add(value);
      return;
    case first:
      if (place == 0) element_ = element;
      return;
    case element_at:
      if (place == of.index) element_ = element;
      return;
    case collect:
      if (of.moment == SequenceValue::Moment::other) return;
      if (!extras_) extras_ = std::make_unique<Extras>(Extras{.distinct = {}, .spread = std::make_unique<Spread>()});
      extras_->spread->add(value);
      return;
    case last: return;
  }
}

Value SequenceState::result(const SequenceValue& of) const {
  using enum SequenceValue::Kind;
  const auto whole = [](std::uint64_t number) { return Value::integer(static_cast<std::int64_t>(number)); };
  if (of.kind == count) return whole(of.of_field ? present_ : events_);
  if (of.kind == distinct_count) return whole(extras_ ? extras_->distinct.size() : 0);
  if (of.kind == collect) return extras_ ? extras_->spread->result(of.moment) : Value();
  if (numbers_ == 0) return quantities_.result({});
  if (of.kind == sum)
    return quantities_.kind() == data::Quantity::number ? sum_->value()
                                                        : quantities_.result(Value::real(sum_->total()));
  if (of.kind == avg) return quantities_.result(Value::real(sum_->total() / static_cast<double>(numbers_)));
  return quantities_.result(data::real_unless_rounded(extreme_));
}

}  // namespace varpulis::pattern
