// Stateless operators that repeat a row: UNNEST, and window table functions without GROUP BY.
#include "data/duration_text.h"
#include "data/merge_rows.h"
#include "data/text.h"
#include "ops/rows/evaluate.h"
#include "ops/sql/column_adder.h"
#include "ops/sql/window_grid.h"
#include "ops/tables/result_keys.h"

namespace varpulis::ops {
namespace {

/// The copies of the rows of one batch. They leave in pieces, so memory does not grow with the number of copies.
class RowCopies {
 public:
  RowCopies(const ColumnAdderSpec& spec, const data::Rows& rows, catalog::OperatorContext& context,
            catalog::Emitter& out)
      : spec_(spec), rows_(rows), context_(context), out_(out), columns_(spec.fields_added().size()) {}

  /// `values` has a value for each added column, and may have more.
  void add(std::uint32_t i, std::initializer_list<data::Value> values) {
    for (std::size_t c = 0; c < columns_.size(); ++c) columns_[c].value(order_.size(), std::data(values)[c]);
    order_.push_back({.chunk = 0, .index = i});
    ResultCause cause = ResultCause::of(rows_, i);
    cause.list = context_.next_list++;
    if (context_.notes != nullptr) context_.notes->inherit(cause.list, rows_.list(i));
    keys_.add(cause, rows_.time(i).ns, rows_.root(i));
    if (order_.size() == piece_rows) flush();
  }

  void flush() {
    if (order_.empty()) return;
    std::vector<data::ColumnPtr> columns;
    columns.reserve(columns_.size());
    for (data::ColumnBuilder& column : columns_) columns.push_back(column.finish(order_.size()));
    out_.emit(spec_.with_columns(data::pick_rows({&rows_, 1}, order_, keys_.finish(context_.epoch)), columns));
    order_.clear();
  }

 private:
  static constexpr std::size_t piece_rows = 16'384;

  const ColumnAdderSpec& spec_;
  const data::Rows& rows_;
  catalog::OperatorContext& context_;
  catalog::Emitter& out_;
  std::vector<data::ColumnBuilder> columns_;
  std::vector<data::RowReference> order_;
  ResultKeys keys_;
};

class ExpandingSpec : public ColumnAdderSpec, public std::enable_shared_from_this<ExpandingSpec> {
 public:
  using ColumnAdderSpec::ColumnAdderSpec;

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const final {
    return std::make_unique<Expand>(shared_from_this());
  }
  [[nodiscard]] catalog::Lineage lineage() const final { return {.several = true}; }
  [[nodiscard]] catalog::StateScope state_scope() const final {
    return {.rows = catalog::StateScope::Rows::none, .inherits_turns = true};
  }

 private:
  class Expand final : public catalog::Operator {
   public:
    explicit Expand(std::shared_ptr<const ExpandingSpec> spec) : spec_(std::move(spec)) {}
    void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
      RowCopies copies(*spec_, rows, context, out);
      spec_->expand(rows, context, copies);
      copies.flush();
    }

   private:
    std::shared_ptr<const ExpandingSpec> spec_;
  };

  virtual void expand(const data::Rows& rows, catalog::OperatorContext& context, RowCopies& to) const = 0;
};

/// Adds the position and the element of an array, or the position, the key and the value of a map.
class SqlUnnestSpec final : public ExpandingSpec {
 public:
  explicit SqlUnnestSpec(const catalog::BoundCall& call)
      : ExpandingSpec(added_names(call)),
        value_(expression_argument(call, "of")),
        is_outer_(call.find("outer") != nullptr),
        is_of_map_(fields_added().size() > 2) {}

  [[nodiscard]] std::string describe() const override {
    return fmt::format("unnest({}, as: {}{})", value_->text(), fmt::join(fields_added(), ", "),
                       is_outer_ ? ", outer" : "");
  }
  void collect_fields(catalog::FieldUse& use) const override { value_->collect_fields(use); }

 private:
  void expand(const data::Rows& rows, catalog::OperatorContext& context, RowCopies& to) const override {
    const data::ColumnPtr values = evaluate(*value_, rows, context);
    const data::Value null = data::Value::null();
    for (std::uint32_t i = 0; i < rows.size(); ++i) {
      const data::Value value = values->value(i);
      std::int64_t count = 0;
      if (value.kind() == data::Kind::array && !is_of_map_) {
        for (const data::Value& element : value.as_array()) to.add(i, {data::Value::integer(++count), element});
      } else if (value.kind() == data::Kind::map && is_of_map_) {
        for (const auto& [key, entry] : value.as_map().entries())
          to.add(i, {data::Value::integer(++count), data::Value::text(key), entry});
      } else if (!value.is_absent()) {
        report_other_type(value, rows, i, context.effects);
      }
      if (count == 0 && is_outer_) to.add(i, {null, null, null});
    }
  }

  void report_other_type(const data::Value& value, const data::Rows& rows, std::size_t i,
                         catalog::Effects& effects) const {
    effects.count(catalog::Counter::type_error);
    effects.warn_once(
        rows, i, "unnest " + value_->text(),
        fmt::format("UNNEST({}) expected {}, found {} `{:.60}`, which has no rows. Hint: name one column "
                    "for an array and two for a map; SPLIT turns a string into an array",
                    value_->text(), is_of_map_ ? "a map" : "an array", data::name(value.kind()), data::display(value)));
  }

  catalog::ExpressionPtr value_;
  bool is_outer_, is_of_map_;
};

/// Adds the start, the end and the last millisecond of each window that covers the row's timestamp minus `shift`.
class SqlWindowsSpec final : public ExpandingSpec {
 public:
  explicit SqlWindowsSpec(const catalog::BoundCall& call)
      : ExpandingSpec(added_names(call)),
        size_(duration_argument(call, "size")),
        step_(duration_argument(call, "step")),
        offset_(duration_argument(call, "offset")),
        shift_(call.find("shift")->constant.as_integer()),
        is_cumulative_(call.find("cumulative") != nullptr) {}

  [[nodiscard]] std::string describe() const override {
    const auto text = [](std::int64_t ns) { return data::duration_literal(static_cast<std::uint64_t>(ns)); };
    return fmt::format("windows({}, {}: {}, offset: {})", text(size_), is_cumulative_ ? "step" : "sliding", text(step_),
                       text(offset_));
  }
  void collect_fields(catalog::FieldUse&) const override {}

 private:
  void expand(const data::Rows& rows, catalog::OperatorContext&, RowCopies& to) const override {
    const auto later = [](std::int64_t time, std::int64_t ns) {
      return later_by(time, static_cast<std::uint64_t>(ns));
    };
    for (std::uint32_t i = 0; i < rows.size(); ++i) {
      const auto add = [&](std::int64_t start, std::int64_t length) {
        const std::int64_t end = later(start, length);
        to.add(i, {data::Value::timestamp({start}), data::Value::timestamp({end}),
                   data::Value::timestamp({earlier_by(end, 1'000'000)})});
      };
      const std::int64_t time = shift_ < 0 ? later(rows.time(i).ns, -shift_)
                                           : earlier_by(rows.time(i).ns, static_cast<std::uint64_t>(shift_));
      const std::int64_t last_start = grid_point_before(time, is_cumulative_ ? size_ : step_, offset_);
      const std::int64_t age = time - last_start;
      if (is_cumulative_) {
        for (std::int64_t length = (age / step_ + 1) * step_; length <= size_; length += step_) add(last_start, length);
      } else if (age < size_) {
        for (std::int64_t back = (size_ - age - 1) / step_ * step_; back >= 0; back -= step_)
          add(earlier_by(last_start, static_cast<std::uint64_t>(back)), size_);
      }
    }
  }

  std::int64_t size_, step_, offset_, shift_;  // ns
  bool is_cumulative_;
};

template <typename Spec>
catalog::OperatorSpecPtr bind_expanding(const catalog::BoundCall& call, Diagnostics&) {
  return std::make_shared<Spec>(call);
}

}  // namespace

catalog::OperatorDescriptor sql_unnest_operator() {
  return {.name = "sql.unnest",
          .parameters = {{.name = "of"}, added_names_parameter, optional_parameter("outer")},
          .bind = &bind_expanding<SqlUnnestSpec>};
}

catalog::OperatorDescriptor sql_windows_operator() {
  constexpr catalog::ParameterKind duration = catalog::ParameterKind::duration;
  return {.name = "sql.windows",
          .parameters = {added_names_parameter,
                         optional_parameter("size", duration),
                         optional_parameter("step", duration),
                         optional_parameter("offset", duration),
                         {.name = "shift", .kind = catalog::ParameterKind::integer, .named = true},
                         optional_parameter("cumulative")},
          .bind = &bind_expanding<SqlWindowsSpec>};
}

}  // namespace varpulis::ops
