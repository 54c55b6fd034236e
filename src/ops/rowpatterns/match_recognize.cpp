// SQL's MATCH_RECOGNIZE, as the planner sees it.
#include "catalog/longest_wait.h"
#include "ops/rowpatterns/recognizer.h"
#include "ops/rows/saturated_time.h"

namespace varpulis::ops {
namespace rowpatterns {
namespace {

class MatchRecognizeSpec final : public catalog::OperatorSpec, public catalog::ObservableRowPattern {
 public:
  explicit MatchRecognizeSpec(const catalog::BoundCall& call)
      : plan_(std::make_shared<const Plan>(*call.row_pattern)), clause_(plan_->clause), roots_(call) {}
  MatchRecognizeSpec(std::shared_ptr<const Plan> plan, RootNumbers roots)
      : plan_(std::move(plan)), clause_(plan_->clause), roots_(roots) {}

  [[nodiscard]] catalog::OperatorSpecPtr observed_by(catalog::RowPatternObserver& observer) const override {
    return std::make_shared<MatchRecognizeSpec>(std::make_shared<const Plan>(plan_->bound, &observer), roots_);
  }
  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override { return make_recognizer(plan_, roots_); }
  [[nodiscard]] std::string describe() const override { return fmt::format("match_recognize({})", clause_.text); }
  [[nodiscard]] catalog::PatternPtr pattern() const override { return plan_->bound.description; }

  void collect_fields(catalog::FieldUse& use) const override {
    for (const catalog::ExpressionPtr& each : plan_->stored) each->collect_fields(use);
    for (const rowpattern::Variable& variable : clause_.variables) {
      if (variable.filter) plan_->bound.expressions[*variable.filter]->collect_fields(use);
    }
    if (key()) key()->collect_fields(use);
    use.everything = use.everything || pattern()->records_matches || plan_->observer != nullptr;
  }
  [[nodiscard]] catalog::OperatorFlags flags() const override {
    // It needs time even without deadlines: only then does the runtime follow its lower bound step by step.
    return {.passes_event = plan_->has_all_rows(),
            .needs_time = true,
            .holds_rows = true,
            .needs_order = true,
            .takes_timestamp_order = true,
            .longest_wait = clause_.within.value_or(catalog::unbounded_wait)};
  }
  [[nodiscard]] std::vector<std::string> fields_added() const override {
    std::vector<std::string> names(clause_.measures.size());
    std::ranges::transform(clause_.measures, names.begin(), &rowpattern::Measure::name);
    return names;
  }
  [[nodiscard]] catalog::FieldUse fields_read(catalog::FieldUse of_output) const override {
    for (const rowpattern::Measure& measure : clause_.measures) of_output.fields.erase(measure.name);
    return OperatorSpec::fields_read(std::move(of_output));
  }
  [[nodiscard]] std::optional<catalog::CarriedField> carried(std::string_view field) const override {
    const auto measure = std::ranges::find(clause_.measures, field, &rowpattern::Measure::name);
    if (measure == clause_.measures.end()) return OperatorSpec::carried(field);
    const auto index = static_cast<std::size_t>(measure - clause_.measures.begin());
    if (plan_->has_all_rows() || index >= clause_.partition_by.size()) return std::nullopt;
    std::string name = catalog::field_named_by(*plan_->bound.expressions[clause_.partition_by[index]]);
    if (name.empty()) return std::nullopt;
    return catalog::CarriedField{.name = std::move(name), .instead = {}};
  }

  [[nodiscard]] catalog::Lineage lineage() const override { return {.begins = true}; }
  [[nodiscard]] EventTime earliest_deadline(EventTime time) const override {
    return clause_.tie_breakers.empty() ? EventTime{later_by(time.ns, clause_.within.value_or(UINT64_MAX))} : time;
  }

  [[nodiscard]] catalog::StateScope state_scope() const override {
    if (!key()) return {.hint = "add PARTITION BY"};
    return {.rows = catalog::StateScope::Rows::of_one_key,
            .key = key(),
            .keys = {key()},
            .needs_whole_key = plan_->has_deadlines(),
            .inherits_turns = true,
            .orders_by_key = true};
  }
  [[nodiscard]] catalog::ExpressionPtr grows_with() const override {
    return plan_->keeps_keys || plan_->history > 0 ? key() : nullptr;
  }
  [[nodiscard]] std::string state_bound() const override {
    return fmt::format("the rows of one partial match for each partition, {}",
                       clause_.within ? "until WITHIN expires" : "without a time limit");
  }

 private:
  [[nodiscard]] const catalog::ExpressionPtr& key() const { return plan_->bound.description->partition; }

  std::shared_ptr<const Plan> plan_;
  const rowpattern::Clause& clause_;
  RootNumbers roots_;
};

catalog::OperatorSpecPtr bind_match_recognize(const catalog::BoundCall& call, Diagnostics& diagnostics) {
  if (call.row_pattern != nullptr) return std::make_shared<MatchRecognizeSpec>(call);
  diagnostics.error("E154", call.at, "MATCH_RECOGNIZE has no VPL syntax").help = "import a file with the SQL query";
  return nullptr;
}

}  // namespace
}  // namespace rowpatterns

catalog::OperatorDescriptor match_recognize_operator() {
  return {.name = catalog::match_recognize_name,
          .topic = catalog::OperatorTopic::patterns,
          .summary = "Finds the matches of a SQL row pattern.",
          .traits = {.stateful = true},
          .bind = &rowpatterns::bind_match_recognize};
}

}  // namespace varpulis::ops
