#pragma once
// Makes the forms of an aggregate from a fold, which has add(value), evict_first(rows), result(rows), bytes(), save()
// and load(). If it also has change(value, sign), it serves tables.
#include "functions/retractable.h"
#include "functions/window/value_ring.h"
#include "functions/window/windowed_values.h"

namespace varpulis::functions {

/// A total order that agrees with data::sql_order() wherever that orders two values.
struct SqlValueLess {
  bool operator()(const Value& a, const Value& b) const;
};

template <typename Fold>
class SqlRetractable final : public catalog::RetractableAggregate {
 public:
  void change(Arguments arguments, int weight) override {
    if (!arguments[0].is_absent()) fold_.change(arguments[0], weight);
  }
  Value result() override { return fold_.result({}); }
  [[nodiscard]] std::uint64_t bytes() const override { return sizeof(*this) + fold_.bytes(); }

 private:
  Fold fold_;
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

/// `OfTable` is the fold for tables, or void.
template <typename Fold, typename OfTable = Fold>
[[nodiscard]] AggregateDescriptor sql_fold(std::string_view name) {
  AggregateDescriptor descriptor{
      .name = name,
      .parameters = {{.name = "x"}},
      .make = [](Arguments) -> std::unique_ptr<catalog::Accumulator> {
        return std::make_unique<SqlAccumulator<Fold>>();
      },
      .make_windowed = [](Arguments, bool sliding) -> std::unique_ptr<catalog::WindowedAggregate> {
        return std::make_unique<WindowedValues<SqlWindow<Fold>, bool>>(sliding);
      },
  };
  if constexpr (!std::is_void_v<OfTable>) {
    descriptor.make_retractable = [](Arguments) -> RetractablePtr {
      return std::make_unique<SqlRetractable<OfTable>>();
    };
  }
  return descriptor;
}

}  // namespace varpulis::functions
