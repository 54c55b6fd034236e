#include "backtest/variants.h"

#include "backtest/parameters.h"
#include "engine/edited_compile.h"
#include "plan/make_plan.h"
#include "vpl/render_text.h"

namespace varpulis::backtest {
namespace {

vpl::Expression::Node literal_of(const data::Value& value) {
  switch (value.kind()) {
    case data::Kind::boolean: return vpl::BoolLiteral{value.as_boolean()};
    case data::Kind::integer: return vpl::IntegerLiteral{value.as_integer()};
    case data::Kind::real: return vpl::FloatLiteral{.value = value.as_real(), .text = literal_text(value)};
    case data::Kind::duration: return vpl::DurationLiteral{.ns = value.as_duration(), .text = literal_text(value)};
    default: return vpl::TextLiteral{std::string(value.as_text())};
  }
}

/// Where the statement gives the constant a value; null: it does not.
vpl::Expression* definition_of(const std::string& name, vpl::Statement& statement) {
  if (auto* declared = std::get_if<vpl::VariableDeclaration>(&statement.node)) {
    return declared->name.text == name ? &declared->value : nullptr;
  }
  auto* assigned = std::get_if<vpl::AssignStatement>(&statement.node);
  return assigned != nullptr && assigned->name.text == name ? &assigned->value : nullptr;
}

std::string outline_of(const plan::Plan& plan) {
  std::string outline;
  for (const plan::Component& component : plan.components) outline += component.stepped ? 's' : 'b';
  for (const plan::Stage& stage : plan.stages) {
    outline += fmt::format("\n{} {} {}", stage.name, fmt::join(stage.upstream, ","), fmt::join(stage.routes, ","));
    catalog::FieldUse use;
    for (const plan::Input& input : stage.inputs) {
      if (input.filter) input.filter->collect_fields(use);
    }
    for (const catalog::BoundOperator& each : stage.operators) {
      each.spec->collect_fields(use);
      outline += fmt::format(" .{}({} {})", each.name, use.everything, fmt::join(use.fields, ","));
      use = {};
    }
  }
  return outline;
}

}  // namespace

Variants::Variants(const Program& program, const Grid& grid, bool explains)
    : program_(program),
      grid_(grid),
      explains_(explains),
      compilation_(engine::compile(program.name, program.text, program.catalog, program.options)) {}

Result<void> Variants::set_values(engine::Compilation& in, std::size_t combination) const {
  for (std::size_t p = 0; p < grid_.parameters().size(); ++p) {
    if (grid_.parameters()[p].sql) continue;
    const std::string& name = grid_.parameters()[p].name;
    bool is_set = false;
    for (vpl::Statement& statement : in.program.statements) {
      vpl::Expression* const definition = definition_of(name, statement);
      if (definition == nullptr) continue;
      if (std::exchange(is_set, true)) {
        return Error(
            ErrorCode::invalid_argument,
            fmt::format(
                "{}:{}: cannot vary `{}` because it is assigned more than once. Hint: remove this second assignment",
                compilation_.sources.name(statement.at.file),
                compilation_.sources.position(statement.at.file, statement.at.begin).line, name));
      }
      definition->node = literal_of(grid_.value(combination, p));
    }
  }
  return {};
}

Result<void> Variants::check(const Diagnostics& diagnostics, const vpl::SourceMap& sources,
                             std::size_t combination) const {
  for (const Diagnostic& found : diagnostics.all()) {
    if (found.severity != Severity::error) continue;
    std::string text = vpl::render_text(found, sources, {});
    text.pop_back();
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the program is invalid with {}. Hint: remove the offending value from --vary\n{}",
                             combination_text(grid_, combination), text));
  }
  return {};
}

Result<std::shared_ptr<const plan::Plan>> Variants::plan(std::size_t combination) {
  if (const auto found = plans_.find(combination); found != plans_.end()) return found->second;
  VARPULIS_CHECK(set_values(compilation_, combination));
  // A SQL constant can change the translation itself, as in a quantifier, so its text is compiled again.
  std::optional<engine::Compilation> edited;
  if (const std::vector<engine::Edit> edits = sql_edits(grid_, combination); !edits.empty()) {
    edited =
        engine::compile_edited(program_.name, program_.text, program_.catalog, program_.options, compilation_, edits);
    VARPULIS_CHECK(check(edited->diagnostics, edited->sources, combination));
    VARPULIS_CHECK(set_values(*edited, combination));
  }
  const engine::Compilation& own = edited ? *edited : compilation_;
  Diagnostics diagnostics;
  sema::BoundProgram bound = sema::analyze(
      own.program, program_.catalog,
      {.purpose = program_.options.purpose, .outside = program_.options.outside, .explains = explains_}, diagnostics);
  VARPULIS_CHECK(check(diagnostics, own.sources, combination));
  std::shared_ptr<const plan::Plan> made = plan::make_plan(std::move(bound), plan::PlanOptions{.explains = explains_});
  if (plans_.empty()) outline_ = outline_of(*made);
  else are_alike_ = are_alike_ && outline_ == outline_of(*made);
  return plans_[combination] = std::move(made);
}

void Variants::add_fields_to(data::Projection& projection) const {
  for (const auto& [combination, plan] : plans_) {
    projection.add(plan->projection);
    if (are_alike_) return;
  }
}

}  // namespace varpulis::backtest
