// Applies changes to a table, in the order of their arrival.
#include <algorithm>
#include <array>

#include "data/compare.h"
#include "data/text.h"
#include "ops/rows/budget_warning.h"
#include "ops/tables/table_changes.h"
#include "ops/tables/table_output.h"

namespace varpulis::ops {
namespace {

/// These describe a message, not the row that it carries.
bool is_of_message(std::string_view field) {
  constexpr std::array<std::string_view, 8> names = {
      catalog::message_key_field, "_topic", "_partition", "_offset", "_headers", "_before", "_old", "_source"};
  return field.starts_with('#') || (field.starts_with('_') && std::ranges::count(names, field) > 0);
}

class StoringOperator final : public catalog::TableOperator {
 public:
  explicit StoringOperator(std::shared_ptr<const TablePlan> plan)
      : plan_(std::move(plan)),
        table_({.has_lookups = plan_->use.has_lookups, .disorder = plan_->use.disorder, .expiry = plan_->expiry}),
        changes_(*plan_),
        output_(*plan_, table_) {}

  table::Table& rows() override { return table_; }

  void begin_batch(const data::Rows& rows, catalog::OperatorContext& context) override {
    batch_ = &rows;
    if (rows.empty() || plan_->use.file) return;
    changes_.read(rows, table_, context);
    message_keys_ = plan_->use.has_tombstones ? rows.batch->find(catalog::message_key_field) : nullptr;
  }
  void take_rows(std::uint32_t begin, std::uint32_t end, catalog::OperatorContext& context) override {
    table_.advance(context.time.ns);
    for (std::uint32_t i = begin; i < end; ++i) {
      const Step step{
          .cause = ResultCause::of(*batch_, i),
          .time = batch_->time(i).ns,
          .point = plan_->use.has_lookups ? context.evaluation.tables->point_of(*batch_, i) : table::Point()};
      if (plan_->use.file) take_file(*plan_->use.file, step, context);
      else take_change(i, step, context);
    }
  }
  void take_deadline(const catalog::Firing& firing, catalog::OperatorContext& context) override {
    const std::uint32_t id = table_.next_expiring();
    const table::Instant due{.time = table_.expires_at(table_.current(id))};
    const Step step{.cause = {.position = firing.position,
                              .deadline = firing.deadline.ns,
                              .flags = firing.inferred ? data::Keys::inferred : std::uint8_t{0}},
                    .time = due.time,
                    .point = {.position = context.epoch.first_position + firing.position, .due = due, .as_of = due}};
    table_.advance(context.time.ns);
    remove(id, step, context);
  }
  void end_batch(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
    table_.advance(context.time.ns);
    changes_.clear();
    output_.emit(context, out);
    if (!rows.empty()) warning_.measure(*this, table_.size(), rows, context);
  }
  /// A row may have expired before the first step of this batch.
  void advance(catalog::TimeSteps steps, const data::Rows& rows, catalog::OperatorContext& context,
               catalog::Emitter& out) override {
    if (!plan_->expiry && !plan_->use.disorder) return process(rows, context, out);
    catalog::OperatorContext resumed = context;
    resumed.time = std::max(context.time, EventTime{table_.time()});
    catalog::TimedOperator::advance(steps, rows, resumed, out);
  }
  std::optional<catalog::Deadline> next_deadline() override {
    const std::uint32_t id = table_.next_expiring();
    if (id == table::Table::none) return std::nullopt;
    return catalog::Deadline{.time = {table_.expires_at(table_.current(id))}};
  }

  void add_accounts(std::vector<catalog::BudgetAccount*>& to) override { to.push_back(&account_); }
  [[nodiscard]] catalog::StateUsage usage() const override {
    return {.keys = table_.size(), .rows = table_.size(), .bytes = table_.resident_bytes()};
  }
  void save(state::SnapshotWriter& to) const override {
    output_.roots().save(to);
    table_.save(to);
  }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(output_.roots().load(from));
    return table_.load(from);
  }

 private:
  /// What causes a change.
  struct Step {
    ResultCause cause;
    std::int64_t time = 0;
    table::Point point;
  };

  [[nodiscard]] data::Value message_key(std::uint32_t i) const {
    return message_keys_ == nullptr ? data::Value() : message_keys_->value(batch_->row(i));
  }

  void take_change(std::uint32_t i, const Step& step, catalog::OperatorContext& context) {
    const TableChanges::Change change = changes_.of(i);
    if (change.kind == TableChanges::Kind::ignored) return;
    if (change.kind == TableChanges::Kind::tombstone) return take_tombstone(message_key(i), step, context);
    // Even the delete of an absent key is recorded, because its insert may arrive later.
    const std::uint32_t id = table_.find_or_add(change.key, change.index, change.hash);
    if (change.kind == TableChanges::Kind::remove) return remove(id, step, context);
    const data::Batch& batch = *change.rows->batch;
    const std::uint32_t row = change.rows->row(change.index);
    names_.clear();
    values_.clear();
    batch.for_each_field(row, [&](std::size_t column) {
      if (is_of_message(batch.schema->name(column)) && batch.schema->name(column) != key_field_) return;
      names_.emplace_back(batch.schema->name(column));
      values_.push_back(batch.columns[column]->value(row));
    });
    upsert(id, step, message_key(i), batch_->root(i), context);
    if (plan_->expiry && table_.expires_at(table_.current(id)) <= table_.time()) remove(id, step, context);
  }

  void take_tombstone(const data::Value& key, const Step& step, catalog::OperatorContext& context) {
    std::vector<std::uint32_t> ids = table_.written_under(key);
    std::ranges::sort(ids, {}, [this](std::uint32_t id) { return data::hash(table_.key(id)); });  // ids are not saved
    for (const std::uint32_t id : ids) remove(id, step, context);
  }

  /// Makes the table equal to the file, which differs from the saved rows only after a reload.
  void take_file(const table::Table& file, const Step& step, catalog::OperatorContext& context) {
    for (std::uint32_t id = 0; id < table_.keys().id_end(); ++id) {
      if (table_.keys().holds(id) && file.keys().find(table_.keys().key(id)) == table::Table::none)
        remove(id, step, context);
    }
    file.keys().for_each([&](std::uint32_t in_file) {
      const data::Value fields = data::Value::map(file.fields(in_file, file.current(in_file)));
      const std::uint32_t id = table_.find_or_add(file.key(in_file));
      const table::Row& known = table_.current(id);
      if (known.exists() && data::equal(fields, data::Value::map(table_.fields(id, known)))) return;
      names_.clear();
      values_.clear();
      for (const auto& [name, value] : fields.as_map().entries()) {
        names_.emplace_back(name);
        values_.push_back(value);
      }
      upsert(id, step, {}, std::nullopt, context);
    });
  }

  /// Stores `names_` and `values_`.
  void upsert(std::uint32_t id, const Step& step, const data::Value& message, std::optional<std::uint64_t> root,
              catalog::OperatorContext& context) {
    output_.add_removed(id, step.cause, step.time, true, context);
    table_.put(id, table_.make_row(id, names_, values_, step.time), step.point, message);
    output_.add_current(id, step.cause, root, context);
  }

  void remove(std::uint32_t id, const Step& step, catalog::OperatorContext& context) {
    output_.add_removed(id, step.cause, step.time, false, context);
    table_.put(id, {.time = step.time}, step.point);
  }

  std::shared_ptr<const TablePlan> plan_;
  std::string key_field_ = catalog::field_named_by(*plan_->key);
  table::Table table_;
  TableChanges changes_;
  TableOutput output_;
  catalog::BudgetAccount account_;
  BudgetWarning warning_{account_,
                         "a table stores all its rows regardless of the budget. Hint: store fewer fields with "
                         "`.select`, or remove rows with `.delete_when` or `.expire`"};
  // Of the batch:
  const data::Rows* batch_ = nullptr;
  const data::Column* message_keys_ = nullptr;
  std::vector<std::string_view> names_;
  std::vector<data::Value> values_;
};

}  // namespace

std::unique_ptr<catalog::Operator> make_table_operator(std::shared_ptr<const TablePlan> plan) {
  return std::make_unique<StoringOperator>(std::move(plan));
}

}  // namespace varpulis::ops
