// .extract(text, "pattern"): adds what the named groups of a regular expression match in a text. Stateless.
#include <algorithm>

#include "data/column_builder.h"
#include "ops/lookups/added_fields.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/evaluate.h"
#include "regex/named_groups.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

struct ExtractPlan {
  ExpressionPtr text;
  regex::NamedGroups groups;
  std::string description;
};

class Extract final : public Operator {
 public:
  explicit Extract(std::shared_ptr<const ExtractPlan> plan) : plan_(std::move(plan)) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    const data::Rows dense = data::compact(rows);
    const data::ColumnPtr texts = evaluate(*plan_->text, dense, context);
    const std::vector<std::string>& names = plan_->groups.names();
    std::vector<data::ColumnBuilder> builders(names.size());
    std::vector<const data::Column*> present;  // what the events have of that name; null: nothing
    for (const std::string& name : names) {
      const std::size_t column = dense.batch->schema->find(name);
      present.push_back(column == data::Schema::npos ? nullptr : dense.batch->columns[column].get());
    }
    std::vector<std::string_view> found(names.size());
    for (std::size_t row = 0; row < dense.size(); ++row) {
      const data::Value text = texts->value(row);
      const bool is_match = text.kind() == data::Kind::text && plan_->groups.match(text.as_text(), found);
      for (std::size_t i = 0; i < names.size(); ++i) {
        if (is_match && found[i].data() != nullptr) builders[i].text(row, found[i]);
        else if (present[i] == nullptr || present[i]->is_missing(row)) builders[i].null(row);
      }
    }
    std::vector<data::ColumnPtr> columns;
    for (data::ColumnBuilder& builder : builders) columns.push_back(builder.finish(dense.size()));
    out.emit(with_events(dense, with_fields(*dense.batch, names, columns)));
  }

 private:
  std::shared_ptr<const ExtractPlan> plan_;
};

class ExtractSpec final : public OperatorSpec {
 public:
  explicit ExtractSpec(std::shared_ptr<const ExtractPlan> plan) : plan_(std::move(plan)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Extract>(plan_); }
  [[nodiscard]] std::string describe() const override { return plan_->description; }
  void collect_fields(FieldUse& use) const override { plan_->text->collect_fields(use); }
  [[nodiscard]] std::vector<std::string> fields_added() const override { return plan_->groups.names(); }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    if (std::ranges::find(plan_->groups.names(), field) != plan_->groups.names().end()) return std::nullopt;
    return OperatorSpec::carried(field);
  }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }

 private:
  std::shared_ptr<const ExtractPlan> plan_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  const BoundArgument& pattern = *call.find("pattern");
  regex::NamedGroups groups(pattern.constant.as_text());
  if (!groups.error().empty()) {
    diagnostics.error("E154", pattern.at, groups.error()).help =
        "for example, `.extract(line, \"from (?<ip>\\\\S+)\")` adds the field `ip`";
    return nullptr;
  }
  std::vector<std::string> arguments;
  for (const BoundArgument& argument : call.arguments) arguments.push_back(describe_argument(argument));
  return std::make_shared<ExtractSpec>(std::make_shared<const ExtractPlan>(
      ExtractPlan{.text = call.find("text")->expression,
                  .groups = std::move(groups),
                  .description = fmt::format("extract({})", fmt::join(arguments, ", "))}));
}

}  // namespace

OperatorDescriptor extract_operator() {
  return {
      .name = "extract",
      .topic = OperatorTopic::change_events,
      .parameters = {{.name = "text", .kind = ParameterKind::expression, .summary = "The string to search."},
                     {.name = "pattern",
                      .kind = ParameterKind::text,
                      .summary = "A regular expression with named groups, `(?<name>...)` or `(?P<name>...)`."}},
      .summary = "Matches a regular expression against a string and adds its named groups as fields.",
      .details =
          "All events pass. If the pattern does not match, existing fields are unchanged and new fields are null. "
          "Values are strings; "
          "convert them as in int(port).",
      .example =
          "stream Failed = Line"
          " .extract(line, \"Failed password for (?<user>\\\\S+) from (?<ip>\\\\S+)\")"
          " .emit(user: user, ip: ip)",
      .example_input = R"(@0s Line {line: "Failed password for root from 192.0.2.7 port 22"})",
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
