// .process(f(args)): calls f once per event; the events that it emits replace the event. What one call emits is one current list.
#include "catalog/carried_key.h"
#include "catalog/missing_history.h"
#include "ops/rows/emitted_rows.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class Process final : public Operator {
 public:
  Process(ExpressionPtr call, RootNumbers roots, std::shared_ptr<const std::string> stream, ExpressionPtr key)
      : call_(std::move(call)), emitted_(roots, std::move(stream), std::move(key)) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    data::Rows events = emitted_.call(*call_, rows, context);
    if (!events.empty()) out.emit(std::move(events));
  }

  [[nodiscard]] StateUsage usage() const override { return {.keys = 0, .rows = 0, .bytes = sizeof(RootNumbers)}; }
  void save(state::SnapshotWriter& to) const override { emitted_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return emitted_.load(from); }

 private:
  ExpressionPtr call_;
  EmittedRows emitted_;
};

class ProcessSpec final : public OperatorSpec, public CarriesKey, public catalog::UsesHistory {
 public:
  explicit ProcessSpec(const BoundCall& call)
      : call_(call.arguments.front().expression), roots_(call), stream_(std::make_shared<const std::string>(call.stream)) {}
  ProcessSpec(const ProcessSpec& other, ExpressionPtr key)
      : call_(other.call_), roots_(other.roots_), stream_(other.stream_), key_(std::move(key)) {}
  [[nodiscard]] OperatorSpecPtr carrying(const ExpressionPtr& key) const override {
    return std::make_shared<ProcessSpec>(*this, key);
  }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    return is_of_hidden_key(field) ? carried_key(key_, field) : std::nullopt;
  }
  [[nodiscard]] std::unique_ptr<Operator> make() const override {
    return std::make_unique<Process>(call_, roots_, stream_, key_);
  }
  [[nodiscard]] std::string describe() const override { return fmt::format("process({})", call_->text()); }
  void collect_fields(FieldUse& use) const override {
    call_->collect_fields(use);
    if (key_) key_->collect_fields(use);
  }
  [[nodiscard]] OperatorFlags flags() const override { return {.passes_event = false, .needs_order = true}; }
  [[nodiscard]] Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] std::string state_key() const override { return "process"; }
  [[nodiscard]] std::string state_bound() const override { return "1 counter"; }
  /// Each row of a list becomes a list.
  [[nodiscard]] StateScope state_scope() const override {
    return {.rows = StateScope::Rows::none, .keeps_lists = false};
  }
  [[nodiscard]] catalog::HistoryUse history_use() const override { return {.selects = true}; }

 private:
  ExpressionPtr call_;
  RootNumbers roots_;
  std::shared_ptr<const std::string> stream_;
  ExpressionPtr key_;  // null: it carries none
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) { return std::make_shared<ProcessSpec>(call); }

}  // namespace

OperatorDescriptor process_operator() {
  return {
      .name = "process",
      .topic = OperatorTopic::change_events,
      .parameters = {{.name = "call",
                      .kind = ParameterKind::expression,
                      .summary = "A call of a function that emits events."}},
      .summary = "Calls a function for every event and passes on the events that the function emits.",
      .details =
          "Each executed `emit T(...)` creates an event with the timestamp of the input event. The input event is "
          "dropped and the return "
          "value is ignored. Other streams can read the new events by this stream's name or by the type T. Without "
          "`.emit`, these events "
          "are the stream's output.",
      .example =
          "fn split(total: int):\n"
          "    for part in 0..total:\n"
          "        emit Chunk(number: part)\n"
          "\n"
          "stream Chunks = Shipment .process(split(boxes))",
      .example_input = R"(@0s Shipment {boxes: 2})",
      .traits = {.outputs_final = true, .stateful = true, .before_arrow = BeforeArrow::refused},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
