// .aggregate over a table: each change takes the former row out of its group and puts the new one in.
#include "ops/tables/table_aggregate.h"

#include "catalog/discarded_effects.h"
#include "catalog/key_use.h"
#include "data/compare.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/misnamed_field.h"
#include "ops/rows/passed_over.h"
#include "ops/tables/result_keys.h"
#include "ops/tables/row_wise_chain.h"
#include "state/keyed_store.h"
#include "table/row_batch.h"

namespace varpulis::ops {
namespace {

using RowWiseOperators = std::shared_ptr<const std::vector<catalog::BoundOperator>>;

class TableAggregate final : public catalog::TableAggregateOperator {
 public:
  TableAggregate(const AggregateSpec& spec, RowWiseOperators row_wise)
      : plan_(spec.plan()),
        operators_(std::move(row_wise)),
        row_wise_(*operators_),
        roots_(spec.roots()),
        events_(plan_),
        before_(plan_->calls.size()),
        after_(plan_->calls.size()) {
    for (const catalog::BoundAggregate& call : plan_->calls)
      takes_numbers_.push_back(call.descriptor->make(call.constants)->takes_numbers());
  }

  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
    const data::Column* const removed_at = rows.batch->find(catalog::removed_column);
    data::Bitmap is_new(rows.size(), true), is_removed(rows.size(), false);
    for (std::size_t i = 0; removed_at != nullptr && i < rows.size(); ++i) {
      if (!removed_at->is_missing(rows.row(i))) is_removed.set(i);
    }
    is_new.subtract(is_removed);
    // What is wrong with a row was reported when it was added.
    catalog::DiscardedEffects discarded;
    catalog::OperatorContext quiet = catalog::with_effects(context, discarded);
    const Side added = evaluate_side(rows, is_new, context), removed = evaluate_side(rows, is_removed, quiet);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const std::int64_t time = is_removed[i] ? removed_at->value(rows.row(i)).as_time().ns : rows.time(i).ns;
      if (is_removed[i]) apply(removed, i, -1);
      if (is_removed[i] && rows.batch->find(catalog::replaced_column)->value(rows.row(i)).is_true()) ++i;
      if (is_new[i]) apply(added, i, 1);
      collect_changed_groups(rows, i, time, context);
    }
    if (keys_.size() > 0) emit(context, quiet, out);
  }

  void add_rows_of(const table::Table& table, catalog::OperatorContext& context) override {
    constexpr std::size_t batch_rows = 4096;
    table::RowBatch batch;
    ResultKeys keys;
    const auto flush = [&] {
      const std::size_t count = keys.size();
      const data::Rows rows{.batch = batch.finish(),
                            .keys = keys.finish(context.epoch),
                            .selection = data::Selection::all(count),
                            .type = plan_->type,
                            .types = nullptr};
      const Side side = evaluate_side(rows, data::Bitmap(count, true), context);
      for (std::size_t i = 0; i < count; ++i) apply(side, i, 1, false);
    };
    table.keys().for_each([&](std::uint32_t id) {
      if (!table.current(id).exists()) return;
      batch.add(table, id, table.current(id));
      keys.add({}, table.current(id).time, data::Keys::made_root);
      if (keys.size() == batch_rows) flush();
    });
    if (keys.size() > 0) flush();
  }

  [[nodiscard]] catalog::StateUsage usage() const override {
    const std::uint64_t bytes = groups_.resident_bytes([](const Group& group) {
      std::uint64_t own = data::array_bytes(group.calls);
      for (const auto& call : group.calls) own += call->bytes();
      return own;
    });
    return {.keys = groups_.size(), .rows = 0, .bytes = bytes};
  }
  void save(state::SnapshotWriter& to) const override { roots_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return roots_.load(from); }

 private:
  struct Group {
    std::int64_t rows = 0;
    std::vector<std::unique_ptr<catalog::RetractableAggregate>> calls;
  };
  /// The added or the removed rows of a batch.
  struct Side {
    RowWiseChain::Results results;
    data::ColumnPtr key = nullptr;
    data::Buffer<std::uint64_t> hashes = {};
    std::vector<std::vector<data::ColumnPtr>> arguments = {};  // by call; null where constant
  };
  /// A group that the current change affects.
  struct Touched {
    std::uint32_t id = 0;
    data::Value key;                  // as the row spells it, so that it does not depend on earlier rows
    std::vector<data::Value> before;  // empty: the group is new
  };

  Side evaluate_side(const data::Rows& input, const data::Bitmap& chosen, catalog::OperatorContext& context) {
    Side side{.results = row_wise_.run(input, chosen, context)};
    const data::Rows& rows = side.results.rows;
    if (rows.empty()) return side;
    side.key = plan_->partition ? evaluate_key(*plan_->partition->key, rows, context)
                                : data::repeat(data::Value::boolean(true), rows.size());
    side.hashes = groups_.hashes({&side.key, 1}, rows.size());
    for (std::size_t k = 0; k < plan_->calls.size(); ++k) {
      const catalog::BoundAggregate& call = plan_->calls[k];
      std::vector<data::ColumnPtr>& columns = side.arguments.emplace_back();
      for (const catalog::ExpressionPtr& argument : call.arguments)
        columns.push_back(argument ? evaluate_optional(*argument, rows, context) : nullptr);
      if (columns.empty() || columns.front() == nullptr) continue;
      report_counted_null(call, *columns.front(), rows, context.effects);
      if (takes_numbers_[k] && columns.front()->kind != data::ColumnKind::number) {
        report_skipped(call.arguments.front()->text(), *columns.front(), !takes_timestamps(call.descriptor->name), rows,
                       context.effects);
      }
    }
    return side;
  }

  void apply(const Side& side, std::size_t input_row, int weight, bool is_change = true) {
    const std::uint32_t i = side.results.of_input[input_row];
    if (i == RowWiseChain::dropped) return;
    const auto [id, is_added] = groups_.find_or_add({&side.key, 1}, i, side.hashes[i]);
    Group& group = groups_[id];
    for (std::size_t k = 0; is_added && k < plan_->calls.size(); ++k)
      group.calls.push_back(plan_->calls[k].descriptor->make_retractable(plan_->calls[k].constants));
    if (is_change && (touched_.empty() || touched_.back().id != id)) {
      Touched& touched = touched_.emplace_back(Touched{.id = id, .key = side.key->value(i), .before = {}});
      for (std::size_t k = 0; !is_added && k < group.calls.size(); ++k)
        touched.before.push_back(group.calls[k]->result());
    }
    group.rows += weight;
    for (std::size_t k = 0; k < group.calls.size(); ++k) {
      const catalog::BoundAggregate& call = plan_->calls[k];
      values_.resize(arguments_given(call));
      for (std::size_t a = 0; a < values_.size(); ++a) {
        const data::ColumnPtr& column = side.arguments[k][a];
        values_[a] = column ? column->value(i) : a < call.constants.size() ? call.constants[a] : data::Value();
      }
      group.calls[k]->change(values_, weight);
    }
  }

  void collect_changed_groups(const data::Rows& rows, std::size_t i, std::int64_t time,
                              catalog::OperatorContext& context) {
    for (const Touched& touched : touched_) {
      const Group& group = groups_[touched.id];
      values_.clear();
      for (std::size_t k = 0; k < group.calls.size(); ++k) {
        values_.push_back(group.calls[k]->result());
        if (group.calls[k]->mixes_kinds()) report_mixed_kinds(plan_->calls[k], rows, i, context.effects);
      }
      const bool begins_or_ends = touched.before.empty() || group.rows == 0;
      if (begins_or_ends || !std::ranges::equal(values_, touched.before, data::same_key)) {
        const std::size_t row = keys_.size();
        for (std::size_t k = 0; k < values_.size(); ++k) {
          after_[k].value(row, values_[k]);
          before_[k].value(row, begins_or_ends ? values_[k] : touched.before[k]);
        }
        group_keys_.value(row, touched.key);
        is_certain_.push_back(begins_or_ends);
        ResultCause cause = ResultCause::of(rows, i);
        cause.list = context.next_list++;
        keys_.add(cause, time, roots_.next());
      }
      if (group.rows == 0) groups_.erase(touched.id);
    }
    touched_.clear();
  }

  static void report_mixed_kinds(const catalog::BoundAggregate& call, const data::Rows& rows, std::size_t i,
                                 catalog::Effects& effects) {
    const std::string argument = call.arguments.front()->text();
    effects.count(catalog::Counter::type_error);
    effects.warn_once(rows, i, "mixed kinds " + argument,
                      fmt::format("`{}` mixes numbers and durations; an aggregate over a table uses only the numbers. "
                                  "Hint: convert the numbers to durations, as in `x * 1s`",
                                  argument));
  }

  /// An item such as `max(x) > 100` may stay the same although its calls have changed.
  void emit(catalog::OperatorContext& context, catalog::OperatorContext& quiet, catalog::Emitter& out) {
    const std::size_t count = keys_.size();
    const data::KeysPtr keys = keys_.finish(context.epoch);
    const data::ColumnPtr group_keys = group_keys_.finish(count);
    const auto make = [&](std::vector<data::ColumnBuilder>& calls, catalog::OperatorContext& with) {
      std::vector<data::ColumnPtr> columns;
      columns.reserve(calls.size());
      for (data::ColumnBuilder& call : calls) columns.push_back(call.finish(count));
      return events_.make(std::move(columns), keys, plan_->partition ? group_keys : nullptr, {}, with);
    };
    const data::Rows before = make(before_, quiet), after = make(after_, context);
    data::Bitmap has_changed(count, false);
    for (const AggregatePlan::Item& item : plan_->items) {
      const data::Column &was = *before.batch->find(item.alias), &is = *after.batch->find(item.alias);
      for (std::size_t row = 0; row < count; ++row) {
        if (!has_changed[row] && (is_certain_[row] || !data::same_key(was.value(row), is.value(row))))
          has_changed.set(row);
      }
    }
    is_certain_.clear();
    if (has_changed.any()) out.emit(after.where(has_changed));
  }

  std::shared_ptr<const AggregatePlan> plan_;
  RowWiseOperators operators_;
  RowWiseChain row_wise_;
  RootNumbers roots_;
  AggregateEvents events_;
  std::vector<bool> takes_numbers_;  // by call
  state::KeyedStore<Group> groups_;
  std::vector<Touched> touched_;
  std::vector<data::Value> values_;
  // The groups whose calls have changed in this batch:
  std::vector<data::ColumnBuilder> before_, after_;  // by call
  data::ColumnBuilder group_keys_;
  std::vector<bool> is_certain_;
  ResultKeys keys_;
};

class TableAggregateSpec final : public catalog::OperatorSpec, public catalog::CarriesKey, public catalog::UsesKeys {
 public:
  TableAggregateSpec(std::shared_ptr<const AggregateSpec> aggregate, RowWiseOperators row_wise)
      : aggregate_(std::move(aggregate)), row_wise_(std::move(row_wise)) {}

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override {
    return std::make_unique<TableAggregate>(*aggregate_, row_wise_);
  }
  [[nodiscard]] std::string describe() const override { return described_before(*row_wise_) + aggregate_->describe(); }
  void collect_fields(catalog::FieldUse& use) const override {
    catalog::FieldUse own;
    aggregate_->collect_fields(own);
    own = fields_read_through(*row_wise_, std::move(own));
    use.everything = use.everything || own.everything;
    use.fields.merge(own.fields);
  }
  [[nodiscard]] catalog::OperatorFlags flags() const override { return {.passes_event = false}; }
  [[nodiscard]] catalog::Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] catalog::OperatorSpecPtr partitioned(const catalog::PartitionKey& key) const override {
    return around(aggregate_->partitioned(key));
  }
  [[nodiscard]] catalog::OperatorSpecPtr carrying(const catalog::ExpressionPtr& key) const override {
    return around(aggregate_->carrying(key));
  }
  [[nodiscard]] catalog::OperatorSpecPtr with_projection(const catalog::FieldUse& of_output) const override {
    return around(aggregate_->with_projection(of_output));
  }
  [[nodiscard]] catalog::KeyUse key_use() const override {
    catalog::KeyUse use = aggregate_->key_use();
    use.before = catalog::specs_of(*row_wise_);
    return use;
  }
  [[nodiscard]] catalog::StateScope state_scope() const override {
    return {.hint = "move the aggregate over the table to a separate program"};
  }
  [[nodiscard]] std::string state_key() const override { return "aggregate of a table"; }
  [[nodiscard]] std::string state_bound() const override { return "the aggregates of the table's current rows"; }

 private:
  [[nodiscard]] catalog::OperatorSpecPtr around(const catalog::OperatorSpecPtr& aggregate) const {
    if (!aggregate) return nullptr;
    return std::make_shared<TableAggregateSpec>(std::static_pointer_cast<const AggregateSpec>(aggregate), row_wise_);
  }

  std::shared_ptr<const AggregateSpec> aggregate_;
  RowWiseOperators row_wise_;
};

}  // namespace

catalog::OperatorSpecPtr aggregate_over_table(std::shared_ptr<const AggregateSpec> aggregate,
                                              std::vector<catalog::BoundOperator> row_wise) {
  return std::make_shared<TableAggregateSpec>(
      std::move(aggregate), std::make_shared<const std::vector<catalog::BoundOperator>>(std::move(row_wise)));
}

}  // namespace varpulis::ops
