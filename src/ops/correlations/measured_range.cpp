#include "ops/correlations/measured_range.h"

namespace varpulis::ops::correlations {

std::int64_t MeasuredRange::move(const Entries& entries, Stamp after, Stamp last) {
  std::int64_t steps = 0;
  const auto change_all = [&](Stamp from, Stamp to, bool enters) {
    if (from >= to) return;
    for (auto each = entries.upper_bound(from); each != entries.end() && each->first <= to; ++each, ++steps)
      change(each->second.value, enters);
  };
  change_all(after_, std::min(last_, after), false);
  change_all(std::max(after_, last), last_, false);
  change_all(after, std::min(last, after_), true);
  change_all(std::max(after, last_), last, true);
  after_ = after;
  last_ = last;
  return steps;
}

void MeasuredRange::update(const Entries::value_type& entry, bool is_inserted) {
  if (after_ < entry.first && entry.first <= last_) change(entry.second.value, is_inserted);
}

void MeasuredRange::change(const data::Value& value, bool enters) {
  size_ = enters ? size_ + 1 : size_ - 1;
  switch (settings_.measure) {
    case Measure::count:
    case Measure::sequence: break;
    case Measure::distinct:
    case Measure::rules:
      if (enters) ++counts_[value];
      else if (--counts_[value] == 0) counts_.erase(value);
      break;
    case Measure::sum:
    case Measure::avg:
      if (enters) sum_.add(value.as_double());
      else sum_.remove(value.as_double());
      break;
    case Measure::percentile: change_ranks(value.as_double() + 0.0, enters); break;
  }
}

void MeasuredRange::change_ranks(double number, bool enters) {
  if (std::isnan(number)) return;
  std::multiset<double>& side = !lower_.empty() && number <= *lower_.rbegin() ? lower_ : upper_;
  if (enters) side.insert(number);
  else side.erase(side.find(number));
}

data::Value MeasuredRange::percentile() {
  if (lower_.empty() && upper_.empty()) return data::Value::null();
  const double position = settings_.quantile * static_cast<double>(lower_.size() + upper_.size() - 1);
  const auto below = static_cast<std::size_t>(position);
  while (lower_.size() > below + 1) upper_.insert(lower_.extract(std::prev(lower_.end())));
  while (lower_.size() < below + 1) lower_.insert(upper_.extract(upper_.begin()));
  const double at = *lower_.rbegin(), fraction = position - static_cast<double>(below);
  return data::Value::real(fraction == 0 ? at : at + (*upper_.begin() - at) * fraction);
}

data::Value MeasuredRange::metric() {
  switch (settings_.measure) {
    case Measure::distinct:
    case Measure::rules: return data::Value::integer(std::ssize(counts_));
    case Measure::sum: return data::Value::real(sum_.total());
    case Measure::avg:
      return sum_.count == 0 ? data::Value::null() : data::Value::real(sum_.total() / static_cast<double>(sum_.count));
    case Measure::percentile: return percentile();
    case Measure::count:
    case Measure::sequence: break;
  }
  return data::Value::integer(static_cast<std::int64_t>(size_));
}

}  // namespace varpulis::ops::correlations
