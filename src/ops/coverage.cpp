// .coverage(...): counts the events with and without each field, for the report of the rules that could apply.
#include "catalog/rule_needs.h"
#include "data/text.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {
namespace {

struct CoveragePlan {
  catalog::RuleNeeds needs;
  std::map<std::string, catalog::ExpressionPtr> fields;
};

/// An empty string does not count: Windows writes one for a field whose auditing is switched off.
std::uint64_t count_filled(const data::Column& column) {
  std::uint64_t filled = 0;
  for (std::size_t row = 0; row < column.rows; ++row) {
    if (column.is_absent(row)) continue;
    if (column.kind == data::ColumnKind::text && column.texts[row].view().empty()) continue;
    const data::Value* const value = column.kind == data::ColumnKind::dynamic ? &column.values[row] : nullptr;
    if (value == nullptr || value->kind() != data::Kind::text || !value->as_text().empty()) ++filled;
  }
  return filled;
}

class CountCoverage final : public catalog::Operator {
 public:
  explicit CountCoverage(std::shared_ptr<const CoveragePlan> plan) : plan_(std::move(plan)) {}

  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
    for (const auto& [field, expression] : plan_->fields) {
      const std::uint64_t filled = count_filled(*evaluate(*expression, rows, context));
      if (filled > 0) context.effects.count_named(field, filled);
      if (filled < rows.size()) context.effects.count_named(catalog::absence_counter(field), rows.size() - filled);
    }
    out.emit(rows);
  }

 private:
  std::shared_ptr<const CoveragePlan> plan_;
};

class CoverageSpec final : public catalog::OperatorSpec {
 public:
  explicit CoverageSpec(CoveragePlan plan) : plan_(std::make_shared<const CoveragePlan>(std::move(plan))) {}

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override {
    return std::make_unique<CountCoverage>(plan_);
  }
  [[nodiscard]] std::string describe() const override { return fmt::format("coverage({})", plan_->needs.log_source); }
  void collect_fields(catalog::FieldUse& use) const override {
    for (const auto& [field, expression] : plan_->fields) expression->collect_fields(use);
  }
  [[nodiscard]] catalog::StateScope state_scope() const override { return catalog::StateScope::nothing(); }
  [[nodiscard]] const catalog::RuleNeeds* rule_needs() const override { return &plan_->needs; }

 private:
  std::shared_ptr<const CoveragePlan> plan_;
};

bool read_field_need(const data::Value& value, const CoveragePlan& plan, catalog::FieldNeed& need) {
  if (value.kind() == data::Kind::text) {
    need.field = value.as_text();
    return plan.fields.contains(need.field);
  }
  return value.kind() == data::Kind::array && std::ranges::all_of(value.as_array(), [&](const data::Value& part) {
           return read_field_need(part, plan, need.parts.emplace_back());
         });
}

bool read_needs_entry(const data::Value& value, CoveragePlan& plan) {
  if (value.kind() != data::Kind::map) return false;
  catalog::RuleNeeds::Entry& entry = plan.needs.entries.emplace_back();
  for (const auto& [key, member] : value.as_map().entries()) {
    if (key == "rules" && member.kind() == data::Kind::array) {
      for (const data::Value& rule : member.as_array()) entry.rules.push_back(data::display(rule));
    } else if ((key == "input" || key == "inputs_needed") && member.kind() == data::Kind::integer) {
      (key == "input" ? entry.input : entry.inputs_needed) = member.as_integer();
    } else if (key != "fields" || !read_field_need(member, plan, entry.fields)) {
      return false;
    }
  }
  return !entry.rules.empty();
}

catalog::OperatorSpecPtr bind_coverage(const catalog::BoundCall& call, Diagnostics& diagnostics) {
  CoveragePlan plan;
  for (const catalog::BoundArgument& argument : call.arguments) {
    if (argument.name == "log_source") plan.needs.log_source = argument.constant.as_text();
    else if (argument.name == "unused_mapping") plan.needs.mapping = argument.constant.as_text();
    else if (argument.name == "for_grouping") plan.needs.is_grouping = argument.constant.as_boolean();
    else if (argument.name != "rule_needs") plan.fields[argument.name] = argument.expression;
  }
  if (const catalog::BoundArgument* const needs = call.find("rule_needs")) {
    std::span<const data::Value> entries(&needs->constant, 1);
    if (needs->constant.kind() == data::Kind::array) entries = needs->constant.as_array();
    for (const data::Value& entry : entries) {
      if (read_needs_entry(entry, plan)) continue;
      diagnostics
          .error("E154", needs->at, fmt::format("invalid entry in `rule_needs` of .coverage: {}", data::display(entry)))
          .help = R"(write {rules: ["Name"], fields: ["a"]}, and pass each field as a further argument)";
      return nullptr;
    }
  }
  return std::make_shared<CoverageSpec>(std::move(plan));
}

catalog::Parameter coverage_parameter(std::string_view name, catalog::ParameterKind kind, std::string_view summary) {
  return {.name = name, .kind = kind, .required = false, .named = true, .summary = summary};
}

}  // namespace

catalog::OperatorDescriptor coverage_operator() {
  using Kind = catalog::ParameterKind;
  return {
      .name = "coverage",
      .topic = catalog::OperatorTopic::running,
      .parameters =
          {coverage_parameter("log_source", Kind::text, "The name of these events in the report."),
           coverage_parameter(
               "rule_needs", Kind::constant,
               "An array of maps with `rules`, the stream names, and `fields`, which they need all of. Nested arrays "
               "alternate between any and all. A correlation adds the number of the `input`, and `inputs_needed`."),
           coverage_parameter("for_grouping", Kind::boolean,
                              "If true, only missing fields are reported, and not the absence of events."),
           coverage_parameter("unused_mapping", Kind::text,
                              "The built-in Sigma mapping to suggest if there are events.")},
      .summary = "Reports the rules that could not apply, because their events or fields never occurred.",
      .details =
          "Further arguments are the fields to count; null and the empty string count as missing. The report is part "
          "of the run summary and of a pipeline's health. Sigma rules get this operator automatically.",
      .example =
          R"(stream Hot = Reading .coverage(log_source: "plant", rule_needs: [{rules: ["Hot"], fields: ["celsius"]}], celsius: celsius))"
          " .where(celsius > 90) .emit(unit: unit)",
      .example_input = R"(@0s Reading {unit: "P1", celsius: 93})",
      .traits = {.open_arguments = true},
      .bind = &bind_coverage,
  };
}

}  // namespace varpulis::ops
