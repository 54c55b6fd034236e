// The aggregates of SQL that select or collect values. A result is missing for mixed types.
#include <map>

#include "data/sql_value.h"
#include "data/text.h"
#include "functions/sql/fold.h"

namespace varpulis::functions {

AggregateDescriptor collect_aggregate();
AggregateDescriptor count_distinct_aggregate();
AggregateDescriptor percentile_aggregate();
AggregateDescriptor regr_intercept_aggregate();
AggregateDescriptor regr_slope_aggregate();

namespace {

enum class SqlPick : std::uint8_t { min, max, first, last };

/// `IsKeyed`: the values are arrays of the key that is compared and the result. Null and missing stay as they are.
template <bool IsKeyed>
const Value& picked_part(const Value& value, std::size_t index) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): callers pass stored values, and compare many
  return IsKeyed && value.kind() == Kind::array && value.as_array().size() == 2 ? value.as_array()[index] : value;
}

/// Selects one value. Sliding uses two stacks: each of the `front_` oldest rows holds the pick of the front from it on.
template <SqlPick Pick, bool IsKeyed = false>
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
    const Value pick = front_ == 0 || rows.size() == 0 ? back_ : picked(rows[0], back_);
    return picked_part<IsKeyed>(pick, 1);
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
    const std::partial_ordering order = data::sql_order(picked_part<IsKeyed>(newer, 0), picked_part<IsKeyed>(older, 0));
    if (order == std::partial_ordering::unordered) return {};
    return (Pick == SqlPick::min ? order < 0 : order > 0) ? newer : older;
  }

  std::uint64_t front_ = 0;
  Value back_ = Value::null();
};

/// The least or greatest of values that are removed in any order.
template <SqlPick Pick, bool IsKeyed>
class SqlSortedValues {
 public:
  void change(const Value& value, int weight) {
    const auto [entry, is_new] = counts_.try_emplace(value, 0);
    if (is_new) owned_bytes_ += data::owned_bytes(entry->first);
    entry->second += weight;
    if (entry->second != 0) return;
    owned_bytes_ -= std::min<std::uint64_t>(owned_bytes_, data::owned_bytes(entry->first));
    counts_.erase(entry);
  }
  [[nodiscard]] Value result(const ValueRing&) const {
    if (counts_.empty()) return Value::null();
    const Value &least = counts_.begin()->first, &greatest = counts_.rbegin()->first;
    if (counts_.size() > 1 && data::sql_order(picked_part<IsKeyed>(least, 0), picked_part<IsKeyed>(greatest, 0)) ==
                                  std::partial_ordering::unordered)
      return {};
    return picked_part<IsKeyed>(Pick == SqlPick::min ? least : greatest, 1);
  }
  [[nodiscard]] std::uint64_t bytes() const { return counts_.size() * 64 + owned_bytes_; }

 private:
  std::map<Value, std::int64_t, SqlValueLess> counts_;
  std::uint64_t owned_bytes_ = 0;
};

template <SqlPick Pick, bool IsKeyed = false>
AggregateDescriptor sql_extreme(std::string_view name) {
  return sql_fold<SqlPicked<Pick, IsKeyed>, SqlSortedValues<Pick, IsKeyed>>(name);
}

/// Values of one class can be compared.
Kind sql_order_class(const Value& value) {
  if (data::interval_ns(value)) return Kind::duration;
  const Value& typed = data::for_comparison(value);
  return typed.is_number() ? Kind::real : typed.kind();
}

/// MATCH_RECOGNIZE passes one value per row, so this receives the arguments of another aggregate as an array.
template <AggregateDescriptor (*Describe)()>
class SqlPacked final : public catalog::Accumulator {
 public:
  void add(Arguments arguments) override {
    if (arguments[0].kind() != Kind::array) return;
    if (!inner_) start(arguments[0]);
    inner_->add(arguments[0].as_array());
  }
  [[nodiscard]] Value result() const override { return inner_ ? inner_->result() : Value::null(); }
  void reset() override {
    inner_.reset();
    first_ = Value::null();
  }
  void save(state::SnapshotWriter& to) const override {
    to.put(first_);
    if (inner_) inner_->save(to);
  }
  Result<void> load(state::SnapshotReader& from) override {
    reset();
    Value first;
    VARPULIS_CHECK(from.get(first));
    if (first.kind() != Kind::array) return {};
    start(std::move(first));
    return inner_->load(from);
  }

 private:
  void start(Value first) {
    static const auto make = Describe().make;
    first_ = std::move(first);
    inner_ = make(first_.as_array());
  }

  Value first_ = Value::null();  // has the constants
  std::unique_ptr<Accumulator> inner_;
};

template <AggregateDescriptor (*Describe)()>
AggregateDescriptor sql_packed(std::string_view name) {
  return {
      .name = name,
      .parameters = {{.name = "x"}},
      .make = [](Arguments) -> std::unique_ptr<catalog::Accumulator> {
        return std::make_unique<SqlPacked<Describe>>();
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

bool SqlValueLess::operator()(const Value& a, const Value& b) const {
  const Kind kind = sql_order_class(a);
  if (const Kind other = sql_order_class(b); kind != other) return kind < other;
  if (kind == Kind::array) return std::ranges::lexicographical_compare(a.as_array(), b.as_array(), *this);
  if (kind == Kind::duration) return data::interval_ns(a) < data::interval_ns(b);
  if (kind == Kind::map) return data::display(a) < data::display(b);
  if (kind == Kind::text) return a.as_text() < b.as_text();
  const std::partial_ordering order = data::sql_order(data::for_comparison(a), data::for_comparison(b));
  if (std::is_lt(order) || std::is_gt(order)) return std::is_lt(order);
  // Equal values may be written differently, and the result must not depend on which came first.
  if (a.kind() != b.kind()) return a.kind() < b.kind();
  return a.kind() == Kind::text ? a.as_text() < b.as_text() : a.kind() == Kind::real && a.bits() < b.bits();
}

AggregateDescriptor sql_min_aggregate() { return sql_extreme<SqlPick::min>("sql.min"); }
AggregateDescriptor sql_max_aggregate() { return sql_extreme<SqlPick::max>("sql.max"); }
AggregateDescriptor sql_min_by_aggregate() { return sql_extreme<SqlPick::min, true>("sql.min_by"); }
AggregateDescriptor sql_max_by_aggregate() { return sql_extreme<SqlPick::max, true>("sql.max_by"); }
AggregateDescriptor sql_first_value_aggregate() { return sql_fold<SqlPicked<SqlPick::first>, void>("sql.first_value"); }
AggregateDescriptor sql_last_value_aggregate() { return sql_fold<SqlPicked<SqlPick::last>, void>("sql.last_value"); }
AggregateDescriptor sql_packed_percentile_aggregate() {
  return sql_packed<&percentile_aggregate>("sql.packed_percentile");
}
AggregateDescriptor sql_packed_regr_slope_aggregate() {
  return sql_packed<&regr_slope_aggregate>("sql.packed_regr_slope");
}
AggregateDescriptor sql_packed_regr_intercept_aggregate() {
  return sql_packed<&regr_intercept_aggregate>("sql.packed_regr_intercept");
}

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
      .make_retractable = [](Arguments) { return retractable_count_distinct(true); },
  };
}

}  // namespace varpulis::functions
