// The numeric aggregates of SQL. A result is missing after an overflow or for mixed types.
#include <map>

#include "data/decimal.h"
#include "data/sql_value.h"
#include "functions/inputs.h"
#include "functions/retractable_sum.h"
#include "functions/sql/fold.h"
#include "functions/value_set.h"

namespace varpulis::functions {
namespace {

/// SUM or AVG of numbers or intervals.
template <bool IsAverage>
class SqlTotal {
 public:
  SqlTotal() = default;
  SqlTotal(SqlTotal&& other) noexcept { *this = std::move(other); }
  SqlTotal& operator=(SqlTotal&& other) noexcept {
    std::swap(sum_, other.sum_);
    std::swap(reals_, other.reals_);
    std::swap(intervals_, other.intervals_);
    return *this;
  }
  ~SqlTotal() { sum_.release(); }

  void add(const Value& value) { change(value, 1); }
  void evict_first(ValueRing& rows) { change(rows[0], -1); }
  void change(const Value& value, std::int64_t sign) {
    const auto apply = [&](auto x) { sign > 0 ? sum_.add(x) : sum_.remove(x); };
    if (value.kind() == Kind::integer) {
      apply(value.as_integer());
    } else if (is_numeric_input(value)) {
      apply(value.as_real());
      reals_ += sign;
    } else if (const std::optional<std::int64_t> ns = data::interval_ns(value)) {
      apply(*ns);
      intervals_ += sign;
    }
  }
  [[nodiscard]] Value result(const ValueRing&) const {
    if (sum_.count == 0) return Value::null();
    if (intervals_ > 0 && std::cmp_not_equal(intervals_, sum_.count)) return {};
    const std::uint64_t divisor = IsAverage ? sum_.count : 1;
    if (intervals_ == 0 && (IsAverage || reals_ > 0)) return Value::real(sum_.total() / static_cast<double>(divisor));
    const auto whole = static_cast<std::int64_t>(sum_.integers / divisor);
    if (!IsAverage && whole != sum_.integers) return {};
    return intervals_ > 0 ? data::interval(whole) : Value::integer(whole);
  }
  [[nodiscard]] std::uint64_t bytes() const { return sum_.heap_bytes(); }
  void save(state::SnapshotWriter& to) const {
    to.put(reals_);
    to.put(intervals_);
    sum_.save(to);
  }
  Result<void> load(state::SnapshotReader& from) {
    VARPULIS_CHECK(from.get(reals_));
    VARPULIS_CHECK(from.get(intervals_));
    return sum_.load(from);
  }

 private:
  sums::ExactSum sum_;
  std::int64_t reals_ = 0, intervals_ = 0;
};

/// SUM of decimals whose scale is not known in advance. It is rounded to the greatest scale of its values.
class SqlDecimalTotal {
 public:
  void add(const Value& value) { change(value, 1); }
  void evict_first(ValueRing& rows) { change(rows[0], -1); }
  void change(const Value& value, std::int64_t sign) {
    total_.change(value, sign);
    if (value.kind() != Kind::real) return;
    const auto entry = scales_.try_emplace(data::decimal_scale_of(value.as_real()).value_or(no_scale), 0).first;
    entry->second += sign;
    if (entry->second == 0) scales_.erase(entry);
  }
  [[nodiscard]] Value result(const ValueRing& rows) const {
    Value sum = total_.result(rows);
    if (sum.kind() != Kind::real || scales_.empty() || scales_.rbegin()->first == no_scale) return sum;
    return Value::real(data::rounded_decimal(sum.as_real(), data::decimal_factor(scales_.rbegin()->first)));
  }
  [[nodiscard]] std::uint64_t bytes() const { return total_.bytes() + scales_.size() * 64; }
  void save(state::SnapshotWriter& to) const {
    total_.save(to);
    to.put(std::uint64_t{scales_.size()});
    for (const auto& [scale, count] : scales_) {
      to.put(scale);
      to.put(count);
    }
  }
  Result<void> load(state::SnapshotReader& from) {
    scales_.clear();
    std::uint64_t entries = 0;
    VARPULIS_CHECK(total_.load(from));
    VARPULIS_CHECK(from.get(entries));
    for (std::int64_t scale = 0; entries > 0; --entries) {
      VARPULIS_CHECK(from.get(scale));
      VARPULIS_CHECK(from.get(scales_[std::clamp<std::int64_t>(scale, 0, no_scale)]));
    }
    return {};
  }

 private:
  static constexpr std::int64_t no_scale = 99;

  SqlTotal<false> total_;
  std::map<std::int64_t, std::int64_t> scales_;  // how many floats have each
};

/// One of the totals above, with DISTINCT.
template <typename Total>
class SqlDistinctTotal {
 public:
  void add(const Value& value) { change(value, 1); }
  void evict_first(ValueRing& rows) { change(rows[0], -1); }
  void change(const Value& value, std::int64_t weight) {
    if (value.is_absent()) return;
    const auto [entry, is_new] = counts_.try_emplace(value, 0);
    if (is_new) total_.change(value, 1);
    entry->second += weight;
    if (entry->second != 0) return;
    total_.change(entry->first, -1);
    counts_.erase(entry);
  }
  [[nodiscard]] Value result(const ValueRing& rows) const { return total_.result(rows); }
  [[nodiscard]] std::uint64_t bytes() const { return total_.bytes() + counts_.size() * 64; }
  void save(state::SnapshotWriter& to) const {
    std::vector<std::pair<Value, std::int64_t>> entries(counts_.begin(), counts_.end());
    std::ranges::sort(entries, SqlValueLess(), &std::pair<Value, std::int64_t>::first);
    to.put(std::uint64_t{entries.size()});
    for (const auto& [value, count] : entries) {
      to.put(value);
      to.put(count);
    }
  }
  Result<void> load(state::SnapshotReader& from) {
    *this = SqlDistinctTotal();
    std::uint64_t entries = 0;
    VARPULIS_CHECK(from.get(entries));
    for (; entries > 0; --entries) {
      Value value;
      std::int64_t count = 0;
      VARPULIS_CHECK(from.get(value));
      VARPULIS_CHECK(from.get(count));
      change(value, count);
    }
    return {};
  }

 private:
  Total total_;
  ValueMap<std::int64_t> counts_;
};

/// VAR_POP or STDDEV_POP, from exact sums.
template <bool IsDeviation>
class SqlPopulationSpread {
 public:
  void add(const Value& value) { change(value, 1); }
  void evict_first(ValueRing& rows) { change(rows[0], -1); }
  void change(const Value& value, int sign) {
    if (!is_numeric_input(value)) return;
    sums_->values.change(value.as_double(), sign);
    sums_->squares.change_product(value.as_double(), value.as_double(), sign);
  }
  [[nodiscard]] Value result(const ValueRing&) const {
    if (sums_->values.exact.count == 0) return Value::null();
    const auto n = static_cast<double>(sums_->values.exact.count);
    const std::array<double, 3> sum = sums_->values.parts();
    const double variance =
        std::max(difference_of_products({n, 0, 0}, sums_->squares.parts(), sum, sum) / (n * n), 0.0);
    return Value::real(IsDeviation ? std::sqrt(variance) : variance);
  }
  [[nodiscard]] std::uint64_t bytes() const {
    return sizeof(Sums) + sums_->values.exact.heap_bytes() + sums_->squares.exact.heap_bytes();
  }
  void save(state::SnapshotWriter& to) const {
    sums_->values.exact.save(to);
    sums_->squares.exact.save(to);
  }
  Result<void> load(state::SnapshotReader& from) {
    sums_ = std::make_unique<Sums>();
    VARPULIS_CHECK(sums_->values.exact.load(from));
    return sums_->squares.exact.load(from);
  }

 private:
  struct Sums {
    RetractableSum values, squares;
  };
  std::unique_ptr<Sums> sums_ = std::make_unique<Sums>();
};

}  // namespace

AggregateDescriptor sql_sum_aggregate() { return sql_fold<SqlTotal<false>>("sql.sum"); }
AggregateDescriptor sql_avg_aggregate() { return sql_fold<SqlTotal<true>>("sql.avg"); }
AggregateDescriptor sql_sum_distinct_aggregate() {
  return sql_fold<SqlDistinctTotal<SqlTotal<false>>>("sql.sum_distinct");
}
AggregateDescriptor sql_avg_distinct_aggregate() {
  return sql_fold<SqlDistinctTotal<SqlTotal<true>>>("sql.avg_distinct");
}
AggregateDescriptor sql_exact_sum_aggregate() { return sql_fold<SqlDecimalTotal>("sql.exact_sum"); }
AggregateDescriptor sql_exact_sum_distinct_aggregate() {
  return sql_fold<SqlDistinctTotal<SqlDecimalTotal>>("sql.exact_sum_distinct");
}
AggregateDescriptor sql_var_pop_aggregate() { return sql_fold<SqlPopulationSpread<false>>("sql.var_pop"); }
AggregateDescriptor sql_stddev_pop_aggregate() { return sql_fold<SqlPopulationSpread<true>>("sql.stddev_pop"); }

}  // namespace varpulis::functions
