#include "functions/retractable.h"

#include <map>
#include <set>

#include "data/amount.h"
#include "data/quantity.h"
#include "functions/retractable_sum.h"
#include "functions/value_set.h"

namespace varpulis::functions {
namespace {

constexpr std::uint64_t tree_node_bytes = 64;

class RetractableCount final : public catalog::RetractableAggregate {
 public:
  explicit RetractableCount(bool only_true) : only_true_(only_true) {}
  void change(Arguments arguments, int weight) override {
    if (only_true_ ? arguments[0].is_true() : arguments.empty() || !arguments[0].is_absent()) count_ += weight;
  }
  Value result() override { return Value::integer(count_); }
  [[nodiscard]] std::uint64_t bytes() const override { return sizeof(*this); }

 private:
  bool only_true_;
  std::int64_t count_ = 0;
};

class RetractableDistinct final : public catalog::RetractableAggregate {
 public:
  explicit RetractableDistinct(bool skips_nulls) : skips_nulls_(skips_nulls) {}
  void change(Arguments arguments, int weight) override {
    if (arguments[0].is_missing() || (skips_nulls_ && arguments[0].is_null())) return;
    const auto entry = counts_.try_emplace(arguments[0], 0).first;
    entry->second += weight;
    if (entry->second == 0) counts_.erase(entry);
  }
  Value result() override { return Value::integer(std::ssize(counts_)); }
  [[nodiscard]] std::uint64_t bytes() const override { return sizeof(*this) + counts_.size() * tree_node_bytes; }

 private:
  bool skips_nulls_;
  ValueMap<std::int64_t> counts_;
};

// The following classes take ints, and floats other than NaN. result() gets how many they hold.

class RetractedTotal {
 public:
  explicit RetractedTotal(bool is_average) : is_average_(is_average) {}
  void change(const Value& x, int weight) {
    if (x.kind() == Kind::integer) sum_.change(x.as_integer(), weight);
    else sum_.change(x.as_real(), weight);
  }
  [[nodiscard]] Value result(std::int64_t count) const {
    if (!is_average_) return sum_.exact.value();
    return count == 0 ? Value::null() : Value::real(sum_.exact.total() / static_cast<double>(count));
  }
  [[nodiscard]] std::uint64_t heap_bytes() const { return sum_.exact.heap_bytes(); }

 private:
  RetractableSum sum_;
  bool is_average_;
};

class RetractedSpread {
 public:
  explicit RetractedSpread(bool is_deviation) : is_deviation_(is_deviation) {}
  void change(const Value& x, int weight) {
    sum_.change(x.as_double(), weight);
    squares_.change_product(x.as_double(), x.as_double(), weight);
  }
  [[nodiscard]] Value result(std::int64_t count) {
    if (count < 2) return Value::null();
    const auto n = static_cast<double>(count);
    const std::array<double, 3> sum = sum_.parts();
    const double variance = difference_of_products({n, 0, 0}, squares_.parts(), sum, sum) / (n * (n - 1));
    if (std::isnan(variance)) return Value::real(std::isfinite(sum[0]) ? HUGE_VAL : variance);
    return Value::real(is_deviation_ ? std::sqrt(std::max(variance, 0.0)) : std::max(variance, 0.0));
  }
  [[nodiscard]] std::uint64_t heap_bytes() const { return sum_.exact.heap_bytes() + squares_.exact.heap_bytes(); }

 private:
  RetractableSum sum_, squares_;
  bool is_deviation_;
};

/// Also takes timestamps, if they are all that it gets.
class RetractedExtreme {
 public:
  explicit RetractedExtreme(bool is_maximum) : is_maximum_(is_maximum) {}
  void change(const Value& x, int weight) {
    const auto entry = counts_.try_emplace(x, 0).first;
    entry->second += weight;
    if (entry->second == 0) counts_.erase(entry);
  }
  [[nodiscard]] Value result(std::int64_t count) const {
    if (count == 0) return Value::null();
    const Value& best = is_maximum_ ? counts_.rbegin()->first : counts_.begin()->first;
    if (best.kind() == Kind::real) return Value::real(best.as_real() + 0.0);  // either zero may have come first
    return best.is_number() ? data::real_unless_rounded(best) : best;
  }
  [[nodiscard]] std::uint64_t heap_bytes() const { return counts_.size() * tree_node_bytes; }

 private:
  struct Less {
    bool operator()(const Value& a, const Value& b) const { return std::is_lt(data::order(a, b)); }
  };
  std::map<Value, std::int64_t, Less> counts_;
  bool is_maximum_;
};

/// The numbers up to the quantile's position are in one tree, and the others in a second.
class RetractedQuantile {
 public:
  explicit RetractedQuantile(double q) : q_(q) {}
  void change(const Value& number, int weight) {
    const double x = number.as_double() + 0.0;
    std::multiset<double>& half = !lower_.empty() && x <= *lower_.rbegin() ? lower_ : upper_;
    if (weight > 0) half.insert(x);
    else half.erase(half.find(x));
    const std::size_t size = lower_.size() + upper_.size();
    const std::size_t wanted = size == 0 ? 0 : static_cast<std::size_t>(position(size)) + 1;
    while (lower_.size() > wanted) upper_.insert(lower_.extract(std::prev(lower_.end())));
    while (lower_.size() < wanted) lower_.insert(upper_.extract(upper_.begin()));
  }
  [[nodiscard]] Value result(std::int64_t count) const {
    if (count == 0) return Value::null();
    const double at = *lower_.rbegin();
    const double fraction = position(static_cast<std::size_t>(count)) - static_cast<double>(lower_.size() - 1);
    return Value::real(fraction == 0 || upper_.empty() ? at : at + (*upper_.begin() - at) * fraction);
  }
  [[nodiscard]] std::uint64_t heap_bytes() const { return (lower_.size() + upper_.size()) * tree_node_bytes; }

 private:
  [[nodiscard]] double position(std::size_t size) const { return q_ * static_cast<double>(size - 1); }

  double q_;
  std::multiset<double> lower_, upper_;
};

/// Keeps numbers, durations and timestamps apart, and reports on the first of these kinds that it holds.
template <typename Numbers, typename Setting>
class RetractableQuantities final : public catalog::RetractableAggregate {
 public:
  RetractableQuantities(Setting setting, bool gives_durations) : setting_(setting), gives_durations_(gives_durations) {}

  void change(Arguments arguments, int weight) override {
    const Value& x = data::for_calculation(arguments[0]);
    const data::Quantity kind = data::quantity_of(x);
    if (kind == data::Quantity::number) change(numbers_, x, weight);
    else if (kind == data::Quantity::duration) change(durations_, data::nanoseconds_of(x), weight);
    else if (kind == data::Quantity::text) texts_ += weight;
    else if (std::is_same_v<Numbers, RetractedExtreme> && x.kind() == Kind::timestamp) change(times_, x, weight);
  }
  Value result() override {
    if (numbers_.count > 0) return numbers_.values->result(numbers_.count);
    if (durations_.count > 0) {
      Value computed = durations_.values->result(durations_.count);
      return gives_durations_ ? data::Quantities::result(data::Quantity::duration, std::move(computed)) : computed;
    }
    if (times_.count > 0) return times_.values->result(times_.count);
    return texts_ > 0 ? Value::null() : Numbers(setting_).result(0);
  }
  [[nodiscard]] bool mixes_kinds() const override { return numbers_.count > 0 && durations_.count > 0; }
  [[nodiscard]] std::uint64_t bytes() const override {
    std::uint64_t total = sizeof(*this);
    for (const OfKind* each : {&numbers_, &durations_, &times_})
      total += each->values ? sizeof(Numbers) + each->values->heap_bytes() : 0;
    return total;
  }

 private:
  struct OfKind {
    std::unique_ptr<Numbers> values;
    std::int64_t count = 0;
  };
  void change(OfKind& kind, const Value& x, int weight) {
    if (!kind.values) kind.values = std::make_unique<Numbers>(setting_);
    kind.values->change(x, weight);
    kind.count += weight;
  }

  Setting setting_;
  bool gives_durations_;
  OfKind numbers_, durations_, times_;
  std::int64_t texts_ = 0;
};

template <typename Numbers, typename Setting>
RetractablePtr retractable_quantities(Setting setting, bool gives_durations = true) {
  return std::make_unique<RetractableQuantities<Numbers, Setting>>(setting, gives_durations);
}

}  // namespace

RetractablePtr retractable_count(Arguments) { return std::make_unique<RetractableCount>(false); }
RetractablePtr retractable_count_if(Arguments) { return std::make_unique<RetractableCount>(true); }
RetractablePtr retractable_sum(Arguments) { return retractable_quantities<RetractedTotal>(false); }
RetractablePtr retractable_avg(Arguments) { return retractable_quantities<RetractedTotal>(true); }
RetractablePtr retractable_min(Arguments) { return retractable_quantities<RetractedExtreme>(false); }
RetractablePtr retractable_max(Arguments) { return retractable_quantities<RetractedExtreme>(true); }
RetractablePtr retractable_variance(Arguments) { return retractable_quantities<RetractedSpread>(false, false); }
RetractablePtr retractable_stddev(Arguments) { return retractable_quantities<RetractedSpread>(true); }
RetractablePtr retractable_count_distinct(bool skips_nulls) {
  return std::make_unique<RetractableDistinct>(skips_nulls);
}
RetractablePtr retractable_percentile(double q) { return retractable_quantities<RetractedQuantile>(q); }

}  // namespace varpulis::functions
