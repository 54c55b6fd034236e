// The aggregates of SQL whose results differ from VPL's. A result is missing after an overflow or for mixed types.
#include "data/sql_value.h"
#include "functions/inputs.h"
#include "functions/window/value_ring.h"
#include "functions/window/windowed_values.h"
#include "sums/exact_sum.h"

namespace varpulis::functions {

AggregateDescriptor collect_aggregate();
AggregateDescriptor count_distinct_aggregate();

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

  sums::ExactSum sum_;
  std::int64_t reals_ = 0, intervals_ = 0;
};

enum class SqlPick : std::uint8_t { min, max, first, last };

/// Selects one value. Sliding uses two stacks: each of the `front_` oldest rows holds the pick of the front from it on.
template <SqlPick Pick>
class SqlPicked {
 public:
  void add(const Value& value) { back_ = picked(back_, value); }
  void evict_first(ValueRing& rows) {
    if (front_ == 0) {
      front_ = rows.size();
      for (std::uint64_t i = front_; i-- > 1;) rows[i - 1] = picked(rows[i - 1], rows[i]);
      back_ = Value::null();
    }
    --front_;
  }
  [[nodiscard]] Value result(const ValueRing& rows) const {
    return front_ == 0 || rows.size() == 0 ? back_ : picked(rows[0], back_);
  }
  [[nodiscard]] std::uint64_t bytes() const { return data::owned_bytes(back_); }
  void save(state::SnapshotWriter& to) const {
    to.put(front_);
    to.put(back_);
  }
  Result<void> load(state::SnapshotReader& from) {
    VARPULIS_CHECK(from.get(front_));
    return from.get(back_);
  }

 private:
  static Value picked(const Value& older, const Value& newer) {
    if (older.is_null() || newer.is_null()) return older.is_null() ? newer : older;
    if (Pick >= SqlPick::first) return Pick == SqlPick::first ? older : newer;
    const std::partial_ordering order = data::sql_order(newer, older);
    if (order == std::partial_ordering::unordered) return {};
    return (Pick == SqlPick::min ? order < 0 : order > 0) ? newer : older;
  }

  std::uint64_t front_ = 0;
  Value back_ = Value::null();
};

template <typename Fold>
class SqlAccumulator final : public catalog::Accumulator {
 public:
  void add(Arguments arguments) override {
    if (!arguments[0].is_absent()) fold_.add(arguments[0]);
  }
  [[nodiscard]] Value result() const override { return fold_.result({}); }
  void reset() override { fold_ = Fold(); }
  void save(state::SnapshotWriter& to) const override { fold_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return fold_.load(from); }

 private:
  Fold fold_;
};

/// A state of WindowedValues, whose policy is whether windows slide.
template <typename Fold>
class SqlWindow {
 public:
  void add(bool sliding, const ValueReader& added, std::size_t i) {
    Value value = added.null_if_missing(i);
    fold_.add(value);
    if (sliding) rows_.push_back(std::move(value));
  }
  void evict(std::uint32_t count) {
    for (; count > 0 && rows_.size() > 0; --count, rows_.pop_front(1)) fold_.evict_first(rows_);
  }
  void append(bool, data::ColumnBuilder& results, std::size_t row) const { results.value(row, fold_.result(rows_)); }
  [[nodiscard]] std::uint64_t bytes() const { return fold_.bytes() + rows_.bytes(); }
  void save(state::SnapshotWriter& to) const {
    fold_.save(to);
    rows_.save(to);
  }
  Result<void> load(state::SnapshotReader& from) {
    VARPULIS_CHECK(fold_.load(from));
    return rows_.load(from);
  }

 private:
  Fold fold_;
  ValueRing rows_;
};

template <typename Fold>
AggregateDescriptor sql_fold(std::string_view name) {
  return {
      .name = name,
      .parameters = {{.name = "x"}},
      .make = [](Arguments) -> std::unique_ptr<catalog::Accumulator> {
        return std::make_unique<SqlAccumulator<Fold>>();
      },
      .make_windowed = [](Arguments, bool sliding) -> std::unique_ptr<catalog::WindowedAggregate> {
        return std::make_unique<WindowedValues<SqlWindow<Fold>, bool>>(sliding);
      },
  };
}

/// collect(), but null without rows.
class SqlArray final : public catalog::Accumulator {
 public:
  void add(Arguments arguments) override {
    values_->add(std::array{arguments[0].is_missing() ? Value::null() : arguments[0]});
  }
  [[nodiscard]] Value result() const override {
    const Value all = values_->result();
    return all.as_array().empty() ? Value::null() : all;
  }
  [[nodiscard]] std::uint64_t left_out() const override { return values_->left_out(); }
  void reset() override { values_->reset(); }
  void save(state::SnapshotWriter& to) const override { values_->save(to); }
  Result<void> load(state::SnapshotReader& from) override { return values_->load(from); }

 private:
  std::unique_ptr<Accumulator> values_ = collect_aggregate().make({});
};

std::array<Value, 2> skipping_nulls() { return {Value(), Value::text("skip")}; }

}  // namespace

AggregateDescriptor sql_sum_aggregate() { return sql_fold<SqlTotal<false>>("sql.sum"); }
AggregateDescriptor sql_avg_aggregate() { return sql_fold<SqlTotal<true>>("sql.avg"); }
AggregateDescriptor sql_min_aggregate() { return sql_fold<SqlPicked<SqlPick::min>>("sql.min"); }
AggregateDescriptor sql_max_aggregate() { return sql_fold<SqlPicked<SqlPick::max>>("sql.max"); }
AggregateDescriptor sql_first_value_aggregate() { return sql_fold<SqlPicked<SqlPick::first>>("sql.first_value"); }
AggregateDescriptor sql_last_value_aggregate() { return sql_fold<SqlPicked<SqlPick::last>>("sql.last_value"); }

AggregateDescriptor sql_array_agg_aggregate() {
  return {
      .name = "sql.array_agg",
      .parameters = {{.name = "x"}},
      .make = [](Arguments) -> std::unique_ptr<catalog::Accumulator> { return std::make_unique<SqlArray>(); },
      .make_windowed = collect_aggregate().make_windowed,  // SQL has no empty windows
  };
}

AggregateDescriptor sql_count_distinct_aggregate() {
  return {
      .name = "sql.count_distinct",
      .parameters = {{.name = "x"}},
      .make = [](Arguments) { return count_distinct_aggregate().make(skipping_nulls()); },
      .make_windowed = [](Arguments,
                          bool sliding) { return count_distinct_aggregate().make_windowed(skipping_nulls(), sliding); },
  };
}

}  // namespace varpulis::functions
