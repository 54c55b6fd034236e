// Puts the results of a window or row pattern in time order, optionally under a new time that is not earlier.
//
// `.watermark` cannot do this: results may be any amount out of order. This operator starts a stream without a
// watermark, whose time the earlier streams hold back, and releases rows only as deadlines.
#include "catalog/sql_names.h"
#include "ops/event_time/reorder.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {
namespace {

class SqlReorder final : public catalog::Operator {
 public:
  explicit SqlReorder(catalog::ExpressionPtr time) : time_(std::move(time)) {}

  /// Without time steps, no row overtakes those that wait.
  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
    waiting_->advance({}, time_ ? with_new_time(data::compact(rows), context) : rows, context, out);
  }
  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override { return waiting_->next_deadline(); }
  void fire(const catalog::Firing& firing, catalog::OperatorContext& context, catalog::Emitter& out) override {
    waiting_->fire(firing, context, out);
  }
  [[nodiscard]] EventTime output_time_lower_bound() override { return waiting_->output_time_lower_bound(); }
  void finish(catalog::OperatorContext& context, catalog::Emitter& out) override { waiting_->finish(context, out); }
  [[nodiscard]] catalog::StateUsage usage() const override { return waiting_->usage(); }
  void save(state::SnapshotWriter& to) const override { waiting_->save(to); }
  Result<void> load(state::SnapshotReader& from) override { return waiting_->load(from); }

 private:
  data::Rows with_new_time(data::Rows dense, catalog::OperatorContext& context) const {
    const data::ColumnPtr times = evaluate(*time_, dense, context);
    auto keys = std::make_shared<data::Keys>(*dense.keys);
    for (std::size_t i = 0; i < dense.size(); ++i) {
      const data::Value time = times->value(i);
      if (time.kind() == data::Kind::timestamp) keys->time[i] = time.as_time().ns;
    }
    dense.keys = std::move(keys);
    return dense;
  }

  catalog::ExpressionPtr time_;
  std::unique_ptr<Operator> waiting_ = reorder()->make();
};

class SqlReorderSpec final : public catalog::OperatorSpec {
 public:
  explicit SqlReorderSpec(catalog::ExpressionPtr time) : time_(std::move(time)) {}
  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override { return std::make_unique<SqlReorder>(time_); }
  [[nodiscard]] std::string describe() const override {
    return fmt::format("reorder({})", time_ ? time_->text() : "event_time()");
  }
  void collect_fields(catalog::FieldUse& use) const override {
    if (time_) time_->collect_fields(use);
  }
  [[nodiscard]] bool needs_time() const override { return true; }
  [[nodiscard]] bool holds_rows() const override { return true; }
  [[nodiscard]] EventTime earliest_deadline(EventTime row) const override { return row; }
  [[nodiscard]] std::string state_bound() const override { return "the results since the oldest open window or match"; }

 private:
  catalog::ExpressionPtr time_;
};

catalog::OperatorSpecPtr bind_sql_reorder(const catalog::BoundCall& call, Diagnostics&) {
  return std::make_shared<SqlReorderSpec>(call.arguments.empty() ? nullptr : call.arguments.front().expression);
}

}  // namespace

catalog::OperatorDescriptor sql_reorder_operator() {
  return {.name = catalog::sql_reorder_name,
          .parameters = {{.name = "time", .required = false}},
          .traits = {.stateful = true},
          .bind = &bind_sql_reorder};
}

}  // namespace varpulis::ops
