// .key(e), .delete_when(c), .expire(d): the clauses of a `table` declaration, which are bound as one operator.
#include "catalog/key_fields.h"
#include "catalog/key_use.h"
#include "data/duration_text.h"
#include "ops/rows/saturated_time.h"
#include "ops/tables/row_wise_chain.h"
#include "ops/tables/table_plan.h"

namespace varpulis::ops {
namespace {

class KeySpec final : public catalog::TableSpec, public catalog::UsesKeys {
 public:
  explicit KeySpec(TablePlan plan) : plan_(std::make_shared<const TablePlan>(std::move(plan))) {}

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override { return make_table_operator(plan_); }
  [[nodiscard]] const catalog::TableUse& use() const override { return plan_->use; }
  [[nodiscard]] catalog::OperatorSpecPtr with_use(catalog::TableUse use) const override {
    TablePlan plan = *plan_;
    plan.use = std::move(use);
    return std::make_shared<KeySpec>(std::move(plan));
  }

  [[nodiscard]] std::string describe() const override {
    std::string text = fmt::format("{}key({})", described_before(plan_->row_wise), plan_->key->text());
    if (plan_->delete_when) text += fmt::format(" .delete_when({})", plan_->delete_when->text());
    if (plan_->expiry) text += fmt::format(" .expire({})", data::duration_literal(*plan_->expiry));
    return text;
  }
  /// All fields are stored, so that a later version of the program can read others.
  void collect_fields(catalog::FieldUse& use) const override {
    if (plan_->use.file) return;
    catalog::FieldUse stored;
    stored.everything = true;
    plan_->key->collect_fields(stored);
    if (plan_->delete_when) plan_->delete_when->collect_fields(stored);
    catalog::FieldUse own = fields_read_through(plan_->row_wise, std::move(stored));
    use.everything = use.everything || own.everything;
    use.fields.merge(own.fields);
    if (!own.everything) use.fields.emplace("_op");
    if (plan_->use.has_tombstones) use.fields.emplace(catalog::message_key_field);
  }
  [[nodiscard]] catalog::OperatorFlags flags() const override {
    return {.passes_event = false,
            .needs_time = plan_->expiry || plan_->use.disorder,
            .holds_rows = plan_->emits_expiries(),
            .needs_order = !plan_->use.file};
  }
  [[nodiscard]] catalog::Lineage lineage() const override { return {.begins = plan_->use.file != nullptr}; }
  [[nodiscard]] EventTime earliest_deadline(EventTime row) const override {
    return plan_->expiry ? EventTime{later_by(row.ns, *plan_->expiry)} : EventTime::max();
  }
  [[nodiscard]] std::optional<catalog::CarriedField> carried(std::string_view field) const override {
    return plan_->use.file ? std::nullopt : carried_through(plan_->row_wise, field);
  }
  [[nodiscard]] catalog::KeyUse key_use() const override {
    if (plan_->use.file) return {};
    return {.before = catalog::specs_of(plan_->row_wise), .keys = {plan_->key}};
  }
  [[nodiscard]] catalog::StateScope state_scope() const override {
    if (plan_->emits_expiries())
      return {.hint = "remove `.expire` from the table, or move its aggregate to a separate program"};
    const auto is_unchanged = [this](const std::string& field) {
      const std::optional<catalog::CarriedField> before = carried(field);
      return before && before->name == field;
    };
    if (!std::ranges::all_of(catalog::fields_of_key(*plan_->key), is_unchanged))
      return {.hint = "use a field of the input events as the key of the table"};
    return {.rows = catalog::StateScope::Rows::of_one_key,
            .key = plan_->key,
            .keys = {plan_->key},
            .needs_whole_key = true,
            .keeps_lists = !plan_->use.has_aggregates};
  }
  /// Other conditions and another expiry apply to the rows that it has.
  [[nodiscard]] std::string state_key() const override { return "table by " + plan_->key->text(); }
  [[nodiscard]] std::string state_bound() const override {
    const std::string rows = "1 row per value of " + plan_->key->text();
    return plan_->expiry ? fmt::format("{} that changed in the last {}", rows, data::duration_literal(*plan_->expiry))
                         : rows;
  }

 private:
  std::shared_ptr<const TablePlan> plan_;
};

catalog::OperatorSpecPtr bind(const catalog::BoundCall& call, Diagnostics&) {
  TablePlan plan{.name = std::make_shared<const std::string>(call.stream),
                 .row_wise = {},
                 .key = call.find("key")->expression,
                 .delete_when = nullptr,
                 .expiry = std::nullopt,
                 .use = {},
                 .roots = RootNumbers(call)};
  if (const catalog::BoundArgument* row_wise = call.find(catalog::row_wise_argument)) plan.row_wise = row_wise->branch;
  if (const catalog::BoundArgument* condition = call.find(catalog::delete_argument))
    plan.delete_when = condition->expression;
  if (const catalog::BoundArgument* expiry = call.find(catalog::expiry_argument))
    plan.expiry = expiry->constant.as_duration();
  return std::make_shared<KeySpec>(std::move(plan));
}

}  // namespace

catalog::OperatorDescriptor key_operator() {
  return {
      .name = "key",
      .topic = catalog::OperatorTopic::several_streams,
      .parameters = {{.name = "key",
                      .kind = catalog::ParameterKind::expression,
                      .repeated = true,
                      .summary = "The key of a row. A lookup lists several keys in brackets: `T[[site, host]]`."}},
      .summary = "In a `table` declaration, stores the latest row of each key.",
      .details =
          "`T[key]` is the row of a key and `key in T` tests for one; an absent key gives no value. Keys of events are "
          "compared with `==`, and keys of files as strings. A change whose key is missing or null is ignored and "
          "counted. A Debezium delete and a Kafka tombstone remove their row.",
      .example =
          "table Limits = LimitChange .key(customer)\n"
          "stream Over = Payment .where(amount > Limits[customer].max) .emit(customer: customer, amount: amount)",
      .example_input = R"(
          @0s LimitChange {customer: "ann", max: 50}
          @1m Payment {customer: "ann", amount: 70}
          @2m LimitChange {customer: "ann", max: 100}
          @3m Payment {customer: "ann", amount: 80}
      )",
      .traits = {.stateful = true},
      .bind = &bind,
  };
}

catalog::OperatorDescriptor delete_when_operator() {
  return {
      .name = "delete_when",
      .topic = catalog::OperatorTopic::several_streams,
      .parameters = {{.name = "condition",
                      .kind = catalog::ParameterKind::condition,
                      .summary = "The condition under which a change deletes the row of its key."}},
      .summary = "After `.key`, deletes a row when a change satisfies a condition.",
      .details = "A change for which the condition has no value is stored, with a warning.",
      .example =
          "table Open = Order .key(id) .delete_when(status == \"closed\")\n"
          "stream Backlog = Open .aggregate(orders: count()) .emit(orders: orders)",
      .example_input = R"(
          @0s Order {id: 1, status: "new"}
          @1m Order {id: 2, status: "new"}
          @2m Order {id: 1, status: "closed"}
      )",
      .traits = {.setting = true},
  };
}

catalog::OperatorDescriptor expire_operator() {
  return {
      .name = "expire",
      .topic = catalog::OperatorTopic::several_streams,
      .parameters = {{.name = "time",
                      .kind = catalog::ParameterKind::duration,
                      .summary = "How long a row remains after the timestamp of its last change."}},
      .summary = "After `.key`, deletes the rows that have not changed for a period.",
      .details = "The period is measured in event time.",
      .example =
          "table Recent = Login .key(user) .expire(1h)\n"
          "stream Returning = Login .where(user not in Recent) .emit(user: user)",
      .example_input = R"(
          @0s  Login {user: "ann"}
          @10m Login {user: "ann"}
          @2h  Login {user: "ann"}
      )",
      .traits = {.setting = true},
  };
}

}  // namespace varpulis::ops
