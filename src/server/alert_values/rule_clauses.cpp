#include "server/alert_values/rule_clauses.h"

#include <algorithm>
#include <ranges>

#include "rowpattern/clause.h"
#include "server/alert_values/rule_syntax.h"

namespace varpulis::server::alert_values {
namespace {

template <typename Declaration>
const Declaration* declaration_named(const vpl::Program& program, std::string_view name) {
  for (const vpl::Statement& statement : program.statements) {
    const auto* const found = std::get_if<Declaration>(&statement.node);
    if (found != nullptr && found->name.text == name) return found;
  }
  return nullptr;
}

/// Of a literal or a constant; else missing.
data::Value constant_of(const vpl::Expression* expression, const plan::Plan& plan) {
  if (expression == nullptr) return {};
  if (const auto* const text = std::get_if<vpl::TextLiteral>(&expression->node)) return data::Value::text(text->value);
  if (const auto* const truth = std::get_if<vpl::BoolLiteral>(&expression->node))
    return data::Value::boolean(truth->value);
  const auto* const name = std::get_if<vpl::NameExpression>(&expression->node);
  const catalog::Globals::Entry* const global = name == nullptr ? nullptr : plan.globals.find(name->name);
  return global == nullptr ? data::Value() : global->value;
}

bool raises_rule(const vpl::Call& call, std::string_view stream, std::string_view rule, const plan::Plan& plan) {
  if (call.name.text != "alert" || constant_of(argument_of(call, "resolve"), plan).is_true()) return false;
  const data::Value name = constant_of(argument_of(call, "name"), plan);
  return rule == (name.kind() == data::Kind::text ? name.as_text() : stream);
}

class ClauseSearch {
 public:
  ClauseSearch(const engine::Compilation& program, const plan::Stage& stage, std::string_view rule)
      : program_(program), stage_(stage), rule_(rule) {
    found_.stage = &stage;
    for (const catalog::BoundOperator& op : stage.operators) {
      if (!pattern_) pattern_ = op.spec->pattern();
    }
  }

  StreamClauses run(const vpl::StreamDeclaration& stream) {
    add_source(stream.source);
    const auto is_call = [](const vpl::Link& link) { return std::holds_alternative<vpl::Call>(link); };
    is_before_arrow_ = !std::ranges::all_of(stream.links, is_call);
    for (const vpl::Link& link : stream.links) {
      is_before_arrow_ = is_before_arrow_ && is_call(link);
      std::visit([this](const auto& each) { this->add(each); }, link);
    }
    return std::move(found_);
  }

 private:
  [[nodiscard]] plan::RowsAt rows_of(const vpl::Step& step) const {
    if (!pattern_ || step.negated) return {.stage = &stage_, .type = step.type.text};
    const std::string_view alias = step.alias ? std::string_view(step.alias->text) : std::string_view();
    for (const catalog::PatternStep& each : pattern_->steps) {
      if (each.type == step.type.text && each.alias == alias) return plan::rows_of_step(stage_, each);
    }
    return {.stage = &stage_, .type = step.type.text};
  }

  /// The planner may have merged the operator into a later one, or moved it to a stage that prepares a step.
  [[nodiscard]] plan::RowsAt rows_of(const vpl::Call& call) const {
    for (const plan::Stage& stage : program_.plan->stages) {
      if (&stage != &stage_ && !std::ranges::binary_search(stage_.upstream, stage.rank)) continue;
      for (std::size_t op = 0; op < stage.operators.size(); ++op) {
        const catalog::BoundOperator& each = stage.operators[op];
        if (each.at == call.at && each.name == call.name.text) return {.stage = &stage, .op = op};
      }
    }
    if (is_before_arrow_ && !steps_.empty()) return steps_.front();
    const auto later = std::ranges::find_if(stage_.operators, [&](const auto& op) { return op.at >= call.at; });
    return {.stage = &stage_, .op = static_cast<std::size_t>(later - stage_.operators.begin())};
  }

  void add_source(const vpl::Source& source) {
    if (const auto* const event = std::get_if<vpl::EventSource>(&source.node)) {
      const auto* const named = declaration_named<vpl::PatternDeclaration>(program_.program, event->step.type.text);
      if (named == nullptr) return add(event->step);
      add(named->pattern);
      if (named->partition_by) add_pattern_key(*named->partition_by);
    } else if (const auto* const sequence = std::get_if<vpl::SequenceSource>(&source.node)) {
      for (const vpl::Step& step : sequence->steps) add(step);
    } else if (const auto* const composite = std::get_if<vpl::CompositeSource>(&source.node)) {
      for (const vpl::SourceItem& item : composite->items) add(item);
    }
  }

  void add(const vpl::SourceItem& item) {
    const plan::RowsAt rows{.stage = &stage_, .type = item.type.text};
    found_.aliases.emplace(item.alias ? item.alias->text : item.type.text, rows);
    for (const vpl::Call& call : item.calls) {
      if (call.name.text == "where" && !call.arguments.empty())
        found_.conditions.push_back({.expression = call.arguments[0].value.get(), .rows = rows, .is_of_step = true});
    }
  }

  void add(const vpl::Step& step, bool is_negated = false) {
    const plan::RowsAt rows = rows_of(step);
    const std::string_view alias = step.alias ? step.alias->text : step.type.text;
    steps_.push_back(rows);
    found_.aliases.emplace(alias, rows);
    if (!step.filter) return;
    found_.conditions.push_back({.expression = step.filter.get(),
                                 .rows = rows,
                                 .alias = alias,
                                 .is_of_step = pattern_ && !pattern_->is_row_pattern,
                                 .is_negated = is_negated || step.negated});
  }

  void add(const vpl::Pattern& pattern, bool is_negated = false) {
    const auto add_all = [&](const std::vector<vpl::Pattern>& parts) {
      for (const vpl::Pattern& part : parts) add(part, is_negated);
    };
    if (const auto* const step = std::get_if<vpl::Step>(&pattern.node)) add(*step, is_negated);
    else if (const auto* const sequence = std::get_if<vpl::PatternSequence>(&pattern.node)) add_all(sequence->items);
    else if (const auto* const all = std::get_if<vpl::PatternAnd>(&pattern.node)) add_all(all->operands);
    else if (const auto* const any = std::get_if<vpl::PatternOr>(&pattern.node)) add_all(any->operands);
    else add(*std::get<vpl::PatternNot>(pattern.node).operand, true);
  }

  void add(const vpl::Call& call) {
    if (call.row_pattern) return add_row_pattern(call);
    const std::string& name = call.name.text;
    const vpl::Expression* const key = argument_of(call, "key");
    if (key != nullptr && name == "enrich") found_.lookup_keys.push_back({key, rows_of(call)});
    if (key != nullptr && raises_rule(call, stage_.name, rule_, *program_.plan))
      found_.alert_key = {{key, rows_of(call)}};
    for (const vpl::Argument& argument : call.arguments) {
      if (!argument.value) continue;
      if (name == "emit") found_.emitted.push_back(&argument);
      else if (name == "where" || name == "having" || name == "filter") add_filter(call, argument);
      else if (name == "not" && argument.filter) add_cancellation(argument);
      else if (name == "partition_by") add_partition_key(call, argument);
    }
  }

  void add_filter(const vpl::Call& call, const vpl::Argument& condition) {
    found_.conditions.push_back({.expression = condition.value.get(),
                                 .rows = rows_of(call),
                                 .is_of_step = pattern_ && !pattern_->is_row_pattern});
  }

  void add_cancellation(const vpl::Argument& argument) {
    const std::vector<std::string_view> type = path_of(*argument.value);
    if (type.size() != 1) return;
    found_.conditions.push_back({.expression = argument.filter.get(),
                                 .rows = {.stage = &stage_, .type = std::string(type.front())},
                                 .is_of_step = true,
                                 .is_negated = true});
  }

  void add_partition_key(const vpl::Call& call, const vpl::Argument& part) {
    if (pattern_ && !pattern_->is_row_pattern) return add_pattern_key(*part.value);
    if (&part == &call.arguments.front()) found_.partition_key.clear();
    found_.partition_key.push_back({part.value.get(), rows_of(call)});
  }

  void add_pattern_key(const vpl::Expression& key) {
    for (const plan::RowsAt& rows : steps_) found_.partition_key.push_back({&key, rows});
  }

  void add_row_pattern(const vpl::Call& call) {
    const plan::RowsAt rows = rows_of(call);
    found_.partition_key.clear();
    for (const std::uint32_t key : call.row_pattern->partition_by)
      found_.partition_key.push_back({call.arguments[key].value.get(), rows});
    for (const rowpattern::Variable& variable : call.row_pattern->variables) {
      if (!variable.filter) continue;
      found_.conditions.push_back(
          {.expression = call.arguments[*variable.filter].value.get(), .rows = rows, .is_of_step = true});
    }
  }

  const engine::Compilation& program_;
  const plan::Stage& stage_;
  std::string_view rule_;
  catalog::PatternPtr pattern_;
  std::vector<plan::RowsAt> steps_;
  bool is_before_arrow_ = false;
  StreamClauses found_;
};

/// A stream with an `.alert` of that name, or else the stream of that name.
const plan::Stage* stage_of_rule(const engine::Compilation& program, std::string_view rule) {
  const plan::Plan& plan = *program.plan;
  const auto stage_named = [&plan](std::string_view name) {
    const auto found = std::ranges::find(plan.stages, name, &plan::Stage::name);
    return found == plan.stages.end() ? nullptr : &*found;
  };
  for (const vpl::Statement& statement : program.program.statements) {
    const auto* const stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (stream == nullptr) continue;
    for (const vpl::Link& link : stream->links) {
      const auto* const call = std::get_if<vpl::Call>(&link);
      if (call != nullptr && raises_rule(*call, stream->name.text, rule, plan)) return stage_named(stream->name.text);
    }
  }
  return stage_named(rule);
}

}  // namespace

std::vector<StreamClauses> clauses_of_rule(const engine::Compilation& program, std::string_view rule) {
  const plan::Stage* const own = stage_of_rule(program, rule);
  if (own == nullptr) return {};
  std::vector<std::uint32_t> ranks = own->upstream;
  ranks.push_back(own->rank);
  std::vector<StreamClauses> all;
  for (const std::uint32_t rank : std::views::reverse(ranks)) {
    const plan::Stage& stage = program.plan->stages[rank];
    if (const auto* const stream = declaration_named<vpl::StreamDeclaration>(program.program, stage.name))
      all.push_back(ClauseSearch(program, stage, rule).run(*stream));
  }
  return all;
}

}  // namespace varpulis::server::alert_values
