#pragma once
#include <cstdint>
#include <memory>
#include <vector>

#include "data/compare.h"
#include "data/quantity.h"
#include "pattern/program.h"
#include "pattern/runs/spread.h"
#include "sums/exact_sum.h"

namespace varpulis::pattern {

/// Whether a value counts for sum, avg, min and max: NaN does not.
[[nodiscard]] bool is_summed(const data::Value& value);

/// Whether `number` is greater (or less) than `other`, exactly. Both are numbers.
[[nodiscard]] inline bool is_more_extreme(const data::Value& number, const data::Value& other, bool greatest) {
  const double a = number.as_double(), b = other.as_double();
  if (a != b) return (a > b) == greatest;
  return greatest ? data::order(number, other) > 0 : data::order(number, other) < 0;
}

/// One SequenceValue of one run, brought up to date as events are taken: O(1) each, O(log n) for distinct values. What needs the events
/// themselves (`collect`, elements counted from the end) is not kept here.
class SequenceState {
 public:
  SequenceState();
  SequenceState(SequenceState&&) noexcept;
  SequenceState& operator=(SequenceState&&) noexcept;
  ~SequenceState();

  /// The next event: its value (missing if it has none) and the element that stands for it.
  void add(const SequenceValue& of, const data::Value& value, std::uint32_t element);
  void reset();

  /// Of those that add() computes.
  [[nodiscard]] data::Value result(const SequenceValue& of) const;
  /// Of `first` and `element` counted from the front: the element, or none.
  [[nodiscard]] std::uint32_t element() const { return element_; }
  [[nodiscard]] std::uint64_t heap_bytes() const;

 private:
  class Distinct;
  struct Extras;
  std::uint64_t events_ = 0, numbers_ = 0;
  std::uint64_t present_ = 0;              // neither missing nor null
  data::Value extreme_;
  std::uint32_t element_ = none;
  data::Quantities quantities_;
  std::unique_ptr<sums::Sum> sum_;  // made when it is asked for, as the other
  std::unique_ptr<Extras> extras_;
};

/// A value over the elements [begin, end) of one step; `argument` gives an element's field, or the whole event. Values that an array cannot
/// hold (data::array_elements_max) are added to `left_out`.
template <typename Argument>
[[nodiscard]] data::Value value_over(const SequenceValue& of, std::uint32_t begin, std::uint32_t end, Argument argument, std::uint64_t& left_out) {
  using enum SequenceValue::Kind;
  const auto size = static_cast<std::int64_t>(end - begin);
  if (of.kind == first || of.kind == last || of.kind == element_at) {
    const std::int64_t at = of.kind == first ? 0 : of.kind == last ? size - 1 : of.index < 0 ? size + of.index : of.index;
    return at >= 0 && at < size ? argument(begin + static_cast<std::uint32_t>(at)) : data::Value();
  }
  if (of.moment != SequenceValue::Moment::other && size > Spread::few) {
    Spread spread;
    for (std::uint32_t element = begin; element < end; ++element) spread.add(argument(element));
    if (data::Value result = spread.result(of.moment); !result.is_missing()) return result;
  }
  if (of.kind == collect) {
    data::Array values;
    for (std::uint32_t element = begin; element < end; ++element) {
      data::Value value = argument(element);
      if (value.is_missing() && !of.fold) continue;
      if (of.fold || values.size() < data::array_elements_max) values.push_back(std::move(value));
      else ++left_out;
    }
    return of.fold ? of.fold(values, left_out) : data::Value::array(std::move(values));
  }
  SequenceState state;
  for (std::uint32_t element = begin; element < end; ++element) {
    state.add(of, of.of_field ? argument(element) : data::Value(), element);
  }
  return state.result(of);
}

}  // namespace varpulis::pattern
