// regr_slope(y, x) and regr_intercept(y, x): the least-squares line. The sums are exact, so rows can be removed, and
// timestamps can be used as x without loss of precision.
#include <optional>

#include "data/amount.h"
#include "data/container_bytes.h"
#include "functions/retractable.h"
#include "functions/retractable_sum.h"
#include "state/keyed_items.h"

namespace varpulis::functions {
namespace {

enum class Coefficient : std::uint8_t { slope, intercept };

/// Times count in seconds.
std::optional<double> coordinate_of(const Value& given, bool takes_timestamp) {
  const Value& value = data::for_calculation(given);
  constexpr auto per_second = static_cast<double>(ns_per_s);
  if (value.is_number()) return std::isfinite(value.as_double()) ? std::optional(value.as_double()) : std::nullopt;
  if (value.kind() == Kind::duration) return static_cast<double>(value.as_duration()) / per_second;
  if (value.kind() != Kind::timestamp || !takes_timestamp) return std::nullopt;
  const std::int64_t seconds = value.as_time().ns / ns_per_s;
  return static_cast<double>(seconds) + static_cast<double>(value.as_time().ns % ns_per_s) / per_second;
}

class LeastSquares {
 public:
  void change(const Value& y_value, const Value& x_value, int weight) {
    const std::optional<double> y = coordinate_of(y_value, false), x = coordinate_of(x_value, true);
    if (!x || !y) return;
    x_.change(*x, weight);
    y_.change(*y, weight);
    xx_.change_product(*x, *x, weight);
    xy_.change_product(*x, *y, weight);
  }
  [[nodiscard]] Value result(Coefficient wanted) {
    const std::array<double, 3> n{static_cast<double>(x_.exact.count), 0, 0};
    const std::array<double, 3> x = x_.parts(), y = y_.parts(), xx = xx_.parts(), xy = xy_.parts();
    const double spread = difference_of_products(n, xx, x, x);
    if (spread == 0) return Value::null();
    return Value::real(
        (wanted == Coefficient::slope ? difference_of_products(n, xy, x, y) : difference_of_products(y, xx, x, xy)) /
            spread +
        0.0);
  }
  void reset() {
    for (RetractableSum* sum : {&x_, &y_, &xx_, &xy_}) sum->exact.release();
  }
  void save(state::SnapshotWriter& to) const {
    for (const RetractableSum* sum : {&x_, &y_, &xx_, &xy_}) sum->exact.save(to);
  }
  Result<void> load(state::SnapshotReader& from) {
    reset();
    for (RetractableSum* sum : {&x_, &y_, &xx_, &xy_}) VARPULIS_CHECK(sum->exact.load(from));
    return {};
  }

 private:
  RetractableSum x_, y_, xx_, xy_;
};

template <Coefficient Which>
class ListRegression final : public catalog::Accumulator {
 public:
  void add(Arguments arguments) override { sums_.change(arguments[0], arguments[1], 1); }
  [[nodiscard]] Value result() const override { return sums_.result(Which); }
  [[nodiscard]] bool takes_numbers() const override { return true; }
  void reset() override { sums_.reset(); }
  void save(state::SnapshotWriter& to) const override { sums_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return sums_.load(from); }

 private:
  mutable LeastSquares sums_;  // result() takes them apart and restores them
};

template <Coefficient Which>
class TableRegression final : public catalog::RetractableAggregate {
 public:
  void change(Arguments arguments, int weight) override { sums_.change(arguments[0], arguments[1], weight); }
  Value result() override { return sums_.result(Which); }
  [[nodiscard]] std::uint64_t bytes() const override { return sizeof(*this); }

 private:
  LeastSquares sums_;
};

template <Coefficient Which>
class WindowedRegression final : public catalog::WindowedAggregate {
 public:
  WindowedRegression(Arguments constants, bool sliding)
      : constants_(constants.begin(), constants.end()), sliding_(sliding) {
    constants_.resize(2);
  }

  void run(const catalog::WindowScript& script, const catalog::WindowColumns& columns, data::ColumnBuilder& results,
           std::size_t first) override {
    if (windows_.size() < script.slots) windows_.resize(script.slots);
    std::size_t added = 0, evicted = 0;
    for (const catalog::WindowStep& step : script.steps) {
      std::unique_ptr<LeastSquares>& window = windows_[step.slot];
      if (!window) window = std::make_unique<LeastSquares>();
      if ((step.what & catalog::WindowStep::add) != 0) change(*window, columns.added, added++, 1);
      for (std::uint32_t i = 0; i < step.evictions; ++i) change(*window, columns.evicted, evicted++, -1);
      if ((step.what & catalog::WindowStep::emit) != 0) results.value(first++, window->result(Which));
      if ((step.what & catalog::WindowStep::clear) != 0) window = nullptr;
    }
  }
  [[nodiscard]] bool wants_evicted() const override { return sliding_; }
  [[nodiscard]] bool takes_numbers() const override { return true; }
  [[nodiscard]] std::uint64_t bytes() const override {
    return data::nested_bytes(windows_, [](const auto& window) { return window ? sizeof(LeastSquares) : 0; });
  }
  void save(state::SnapshotWriter& to) const override {
    state::put_slots(to, windows_, [&](const std::unique_ptr<LeastSquares>& window) {
      to.put(window != nullptr);
      if (window) window->save(to);
    });
  }
  Result<void> load(state::SnapshotReader& from) override {
    windows_.clear();
    std::uint64_t slots = 0;
    VARPULIS_CHECK(from.get(slots));
    for (bool is_open = false; slots > 0; --slots) {
      VARPULIS_CHECK(from.get(is_open));
      windows_.push_back(is_open ? std::make_unique<LeastSquares>() : nullptr);
      if (is_open) VARPULIS_CHECK(windows_.back()->load(from));
    }
    return {};
  }

 private:
  void change(LeastSquares& window, std::span<const data::ColumnPtr> columns, std::size_t row, int weight) const {
    const auto value = [&](std::size_t a) {
      return a < columns.size() && columns[a] ? columns[a]->value(row) : constants_[a];
    };
    window.change(value(0), value(1), weight);
  }

  std::vector<Value> constants_;
  bool sliding_;
  std::vector<std::unique_ptr<LeastSquares>> windows_;  // by slot; null: empty
};

template <Coefficient Which>
AggregateDescriptor regression(std::string_view name, std::string_view summary, std::string_view example) {
  return {
      .name = name,
      .parameters = {{.name = "y", .summary = "The dependent numbers."},
                     {.name = "x", .summary = "The independent numbers, or timestamps."}},
      .result = "float",
      .summary = summary,
      .details =
          "Durations count in seconds, and timestamps in seconds since 1970. Skips events in which either value is "
          "null, missing, not finite or of another type. Returns null unless x has at least two different values.",
      .example = example,
      .make = [](Arguments) -> std::unique_ptr<catalog::Accumulator> {
        return std::make_unique<ListRegression<Which>>();
      },
      .make_windowed = [](Arguments constants, bool sliding) -> std::unique_ptr<catalog::WindowedAggregate> {
        return std::make_unique<WindowedRegression<Which>>(constants, sliding);
      },
      .make_retractable = [](Arguments) -> RetractablePtr { return std::make_unique<TableRegression<Which>>(); },
      .ignores_order = true,
  };
}

}  // namespace

AggregateDescriptor regr_slope_aggregate() {
  return regression<Coefficient::slope>("regr_slope", "The slope of the least-squares line through the points (x, y).",
                                        "per_second: regr_slope(ms, event_time())");
}

AggregateDescriptor regr_intercept_aggregate() {
  return regression<Coefficient::intercept>("regr_intercept",
                                            "The value at x = 0 of the least-squares line through the points (x, y).",
                                            "base: regr_intercept(ms, status)");
}

}  // namespace varpulis::functions
