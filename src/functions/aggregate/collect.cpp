// collect(x): the values as an array.
#include "data/value_limits.h"
#include "functions/inputs.h"
#include "functions/window/value_ring.h"
#include "functions/window/windowed_values.h"

namespace varpulis::functions {
namespace {

/// The first values, as many as fit into a computed array. Collecting collected arrays would multiply their size.
std::size_t count_within_limit(const Array& values) {
  std::uint64_t bytes = data::ValueSize::of_empty_container().bytes;
  for (std::size_t i = 0; i < values.size(); ++i) {
    bytes += values[i].kind() < Kind::text ? sizeof(Value) : data::size_of(values[i]).bytes;
    if (bytes > data::computed_bytes_max) return i;
  }
  return values.size();
}

class Collect final : public catalog::Accumulator {
 public:
  explicit Collect(std::size_t values_max) : values_max_(values_max) {}
  void add(Arguments arguments) override {
    if (arguments[0].is_missing()) return;
    if (values_.size() < values_max_) values_.push_back(arguments[0]);
    else ++left_out_;
  }
  [[nodiscard]] Value result() const override {
    return Value::array(Array(values_.data(), values_.data() + count_within_limit(values_)));
  }
  [[nodiscard]] std::uint64_t left_out() const override {
    return left_out_ + values_.size() - count_within_limit(values_);
  }
  void reset() override {
    values_.clear();
    left_out_ = 0;
  }
  void save(state::SnapshotWriter& to) const override {
    to.put(Value::array(values_));
    to.put(left_out_);
  }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(load_array(from, values_));
    return from.get(left_out_);
  }

 private:
  std::size_t values_max_;
  Array values_;
  std::uint64_t left_out_ = 0;
};

struct Collecting {
  bool sliding;
  std::size_t values_max;
  std::vector<catalog::WindowedAggregate::LeftOut> left_out;  // by row of the results
};

/// Of a window. What slides has to keep every row, missing values included, since rows leave one by one.
class Collected {
 public:
  void add(const Collecting& policy, const ValueReader& added, std::size_t i) {
    Value value = added.at(i);
    note_size(value);
    if (policy.sliding) {
      values_.push_back(std::move(value));
    } else if (!value.is_missing()) {
      if (values_.size() < policy.values_max) values_.push_back(std::move(value));
      else ++left_out_;
    }
  }
  void evict(std::uint32_t rows) { values_.pop_front(rows); }
  void append(Collecting& policy, data::ColumnBuilder& results, std::size_t row) const {
    Array array;
    array.reserve(std::min<std::uint64_t>(values_.size(), policy.values_max));
    std::uint64_t left_out = left_out_;
    for (std::uint64_t i = 0; i < values_.size(); ++i) {
      if (values_[i].is_missing()) continue;
      if (array.size() < policy.values_max) array.push_back(values_[i]);
      else ++left_out;
    }
    const bool is_small = array.size() < data::computed_bytes_max / 2 / largest_bytes_;
    const std::size_t fitting = is_small ? array.size() : count_within_limit(array);
    left_out += array.size() - fitting;
    array.resize(fitting);
    if (left_out > 0) policy.left_out.push_back({.result = row, .values = left_out});
    results.value(row, Value::array(std::move(array)));
  }
  [[nodiscard]] std::uint64_t bytes() const { return values_.bytes(); }
  void save(state::SnapshotWriter& to) const {
    values_.save(to);
    to.put(left_out_);
  }
  Result<void> load(state::SnapshotReader& from) {
    VARPULIS_CHECK(values_.load(from));
    for (std::uint64_t i = 0; i < values_.size(); ++i) note_size(values_[i]);
    return from.get(left_out_);
  }

 private:
  void note_size(const Value& value) {
    if (value.kind() >= Kind::text) largest_bytes_ = std::max(largest_bytes_, data::size_of(value).bytes);
  }

  ValueRing values_;
  std::uint64_t left_out_ = 0;
  std::uint64_t largest_bytes_ = sizeof(Value);  // of all values so far, so that most results need no measuring
};

std::size_t collected_max(Arguments constants) {
  const Value given = constant(constants, 1);
  return given.is_missing() ? data::array_elements_max : static_cast<std::size_t>(given.as_integer());
}

std::optional<std::string> check_collected_max(Arguments constants) {
  const Value given = constant(constants, 1);
  if (given.is_missing() || given.as_integer() > 0) return std::nullopt;
  return "`max` must be at least 1, found " + std::to_string(given.as_integer());
}

std::unique_ptr<catalog::Accumulator> make(Arguments constants) {
  return std::make_unique<Collect>(collected_max(constants));
}

std::unique_ptr<catalog::WindowedAggregate> make_windowed(Arguments constants, bool sliding) {
  return std::make_unique<WindowedValues<Collected, Collecting>>(
      Collecting{.sliding = sliding, .values_max = collected_max(constants)});
}

}  // namespace

AggregateDescriptor collect_aggregate() {
  return {
      .name = "collect",
      .parameters = {{.name = "x", .summary = "The values to collect, of any type."},
                     {.name = "max",
                      .kind = ParameterKind::integer,
                      .required = false,
                      .named = true,
                      .summary = "The maximum number of values. Default: 10,000."}},
      .result = "array",
      .summary = "The values of x in the order of the events.",
      .details =
          "Includes null values and skips events without x. Values beyond `max` are omitted, counted and reported; the "
          "default equals the maximum "
          "array size of an input event. Returns an empty array if there are no values.",
      .example = "all: collect(ms)",
      .make = &make,
      .make_windowed = &make_windowed,
      .check = &check_collected_max,
  };
}

}  // namespace varpulis::functions
