// prev(x) in the arguments of an operator: the operator runs behind this one, which gives it the values of the row before as hidden fields.
#include "catalog/carried_key.h"
#include "data/column_builder.h"
#include "data/resident_bytes.h"
#include "ops/lookups/added_fields.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/key_evaluation.h"
#include "state/keyed_store.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

struct PreviousPlan {
  std::vector<BoundOperator> readers;   // operators behind each other that read the values; all but the last pass events on
  std::vector<std::string> names;       // of the hidden fields: "prev(x)"
  std::vector<ExpressionPtr> values;    // x; may read hidden fields before it
  ExpressionPtr partition;              // null: one for all
};

/// Passes rows on as they were before the hidden fields came to them.
class WithoutHidden final : public Emitter {
 public:
  WithoutHidden(Emitter& out, data::BatchPtr own, data::BatchPtr extended) : out_(out), own_(std::move(own)), extended_(std::move(extended)) {}
  void emit(data::Rows rows) override {
    if (rows.batch == extended_) rows.batch = own_;
    out_.emit(std::move(rows));
  }

 private:
  Emitter& out_;
  data::BatchPtr own_, extended_;
};

/// Hands rows to the operators from one on.
class Chain final : public Emitter {
 public:
  Chain(std::span<const std::unique_ptr<Operator>> operators, OperatorContext& context, Emitter& out)
      : operators_(operators), context_(context), out_(out) {}
  void emit(data::Rows rows) override {
    if (operators_.empty()) return out_.emit(std::move(rows));
    Chain behind(operators_.subspan(1), context_, out_);
    if (!rows.empty()) operators_.front()->process(rows, context_, behind);
  }

 private:
  std::span<const std::unique_ptr<Operator>> operators_;
  OperatorContext& context_;
  Emitter& out_;
};

class Previous final : public Operator {
 public:
  explicit Previous(std::shared_ptr<const PreviousPlan> plan) : plan_(std::move(plan)), last_(1, plan_->values.size()) {
    for (const BoundOperator& reader : plan_->readers) readers_.push_back(reader.spec->make());
  }

  void process(const data::Rows& incoming, OperatorContext& context, Emitter& out) override {
    data::Rows rows = compact(incoming);
    const data::BatchPtr own = rows.batch;
    const data::Buffer<std::uint32_t> partition = partitions_of(rows, context);
    for (std::size_t v = 0; v < plan_->values.size(); ++v) {
      const data::ColumnPtr now = evaluate(*plan_->values[v], rows, context);
      data::ColumnBuilder before;
      for (std::size_t i = 0; i < rows.size(); ++i) {
        data::Value& last = last_.states(partition[i])[v];
        if (!last.is_missing()) before.value(i, last);
        last = now->value(i);
      }
      const data::ColumnPtr column = before.finish(rows.size());
      rows.batch = with_fields(*rows.batch, {&plan_->names[v], 1}, {&column, 1});
    }
    WithoutHidden behind(out, own, rows.batch);
    Chain(readers_, context, behind).emit(std::move(rows));
  }

  [[nodiscard]] StateUsage usage() const override {
    return {.keys = plan_->partition ? last_.size() : 0,
            .rows = 0,
            .bytes = last_.resident_bytes([](const data::Value& value) { return data::owned_bytes(value); })};
  }
  /// The keys, and then the values of all of them.
  void save(state::SnapshotWriter& to) const override {
    if (plan_->partition) last_.save(to, [](std::uint32_t) {});
    else state::begin_table(to, state::TableKind::keyed, 0);
    state::begin_table(to, state::TableKind::keyed, last_.size() * plan_->values.size());
    last_.for_each([&](std::uint32_t id) {
      for (const data::Value& value : last_.states(id)) {
        const state::Record record(to, {.key = plan_->partition ? last_.key(id) : std::span<const data::Value>()});
        to.put(value);
      }
    });
  }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(last_.load(from, [](std::uint32_t) { return Result<void>(); }));
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    if (count > 0 && !plan_->partition) only_partition();
    if (count != last_.size() * plan_->values.size())
      return Error(ErrorCode::invalid_data, "corrupt snapshot: the values of prev() do not match its keys");
    for (std::uint32_t id = 0; id < last_.size(); ++id) {
      for (data::Value& value : last_.states(id)) VARPULIS_CHECK(from.get(value));
    }
    return {};
  }

 private:
  std::uint32_t only_partition() { return last_.find_or_add(std::array{data::Value()}).id; }

  /// By row; afterwards there is a place for the last values of each.
  data::Buffer<std::uint32_t> partitions_of(const data::Rows& rows, OperatorContext& context) {
    if (plan_->partition) return last_.find_or_add(evaluate_keys({&plan_->partition, 1}, rows, context), rows.size());
    data::Buffer<std::uint32_t> ids(rows.size());
    std::ranges::fill(ids, only_partition());
    return ids;
  }

  std::shared_ptr<const PreviousPlan> plan_;
  std::vector<std::unique_ptr<Operator>> readers_;  // without state of their own
  state::KeyedStore<data::Value> last_;             // by partition and value; missing where there was none
};

class PreviousSpec final : public OperatorSpec, public CarriesKey {
 public:
  explicit PreviousSpec(PreviousPlan plan) : plan_(std::make_shared<const PreviousPlan>(std::move(plan))) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Previous>(plan_); }
  [[nodiscard]] std::string describe() const override {
    std::vector<std::string> texts;
    for (const BoundOperator& reader : plan_->readers) texts.push_back(reader.spec->describe());
    return fmt::format("{}", fmt::join(texts, " ."));
  }
  void collect_fields(FieldUse& use) const override {
    FieldUse own;
    for (const BoundOperator& reader : plan_->readers) reader.spec->collect_fields(own);
    for (const ExpressionPtr& value : plan_->values) value->collect_fields(own);
    for (const std::string& name : plan_->names) own.fields.erase(name);
    if (plan_->partition) plan_->partition->collect_fields(own);
    use.everything = use.everything || own.everything;
    use.fields.merge(own.fields);
  }
  [[nodiscard]] OperatorFlags flags() const override {
    return {.passes_event = last().passes_event(), .needs_order = true};
  }
  [[nodiscard]] std::vector<std::string> fields_added() const override { return last().fields_added(); }
  [[nodiscard]] OperatorSpecPtr partitioned(const PartitionKey& partition) const override {
    PreviousPlan plan = *plan_;
    plan.partition = partition.key;
    return std::make_shared<PreviousSpec>(std::move(plan));
  }
  [[nodiscard]] OperatorSpecPtr carrying(const ExpressionPtr& key) const override {
    const auto* const carrier = dynamic_cast<const CarriesKey*>(&last());
    if (carrier == nullptr) return nullptr;
    PreviousPlan plan = *plan_;
    plan.readers.back().spec = carrier->carrying(key);
    return std::make_shared<PreviousSpec>(std::move(plan));
  }
  [[nodiscard]] ExpressionPtr grows_with() const override { return plan_->partition; }
  [[nodiscard]] StateScope state_scope() const override {
    if (!plan_->partition) return {.hint = "add `.partition_by` before the operator"};
    return {
        .rows = StateScope::Rows::of_one_key, .key = plan_->partition, .keys = {plan_->partition}, .keeps_lists = true};
  }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    std::optional<CarriedField> carried = last().carried(field);
    if (carried && std::ranges::find(plan_->names, carried->name) != plan_->names.end()) return std::nullopt;
    return carried;
  }
  /// What the readers do with the values is their business.
  [[nodiscard]] std::string state_key() const override {
    return fmt::format("{}{}", fmt::join(plan_->names, ", "),
                       plan_->partition ? " of each " + key_state_text(*plan_->partition) : "");
  }
  [[nodiscard]] std::string state_bound() const override {
    return plan_->partition ? fmt::format("the last row of each value of {}", plan_->partition->text()) : "the last row";
  }

 private:
  [[nodiscard]] const OperatorSpec& last() const { return *plan_->readers.back().spec; }
  std::shared_ptr<const PreviousPlan> plan_;
};

/// The first argument holds the operators that read the values, the others are the values by the names of their fields.
OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) {
  PreviousPlan plan{.readers = call.arguments.front().branch, .names = {}, .values = {}, .partition = nullptr};
  for (std::size_t i = 1; i < call.arguments.size(); ++i) {
    plan.names.push_back(call.arguments[i].name);
    plan.values.push_back(call.arguments[i].expression);
  }
  return std::make_shared<PreviousSpec>(std::move(plan));
}

}  // namespace

OperatorDescriptor previous_operator() {
  return {
      .name = "prev(x)",
      .topic = OperatorTopic::choose_events,
      .summary = "Returns x of the previous row, in `.where`, `.having`, `.select`, `.emit` and `.print`.",
      .details =
          "The previous row is the last row that reached this point in the stream or, under `.partition_by(e)`, the "
          "last row with the same "
          "key. Consecutive operators refer to the same previous row, even if the first operator filtered it out. For "
          "the first row, the "
          "value is null and a condition that depends on it is false.",
      .example =
          "stream Rising = Reading .partition_by(unit) .where(celsius > prev(celsius))"
          " .emit(unit: unit, rise: celsius - prev(celsius))",
      .example_input = R"(
          @0s Reading {unit: "P1", celsius: 85}
          @1m Reading {unit: "P2", celsius: 60}
          @2m Reading {unit: "P1", celsius: 93}
          @3m Reading {unit: "P2", celsius: 58}
      )",
      .traits = {.stateful = true},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
