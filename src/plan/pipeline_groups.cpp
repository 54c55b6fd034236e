#include "plan/pipeline_groups.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "data/column_builder.h"

namespace varpulis::plan {
namespace {

using catalog::ExpressionPtr;
using data::Value;

/// A stream with its constants taken out.
struct Shape {
  PipelineGroup group;  // with this one member
  std::vector<Value> constants;
  std::string signature;  // equal for streams of one group

  /// Takes an expression in; false where its constants cannot be taken out.
  bool add(const ExpressionPtr& expression, ExpressionPtr& into) {
    signature += "; ";
    if (!expression) return true;
    into = expression->with_parameters(constants);
    if (!into) return false;
    signature += into->text();
    return true;
  }
};

/// Whether nothing but its pipeline makes what the stage gives.
bool is_plain(const Stage& stage) {
  const catalog::StreamSettings& settings = stage.settings;
  return stage.upstream.empty() && !stage.is_merge && !settings.event_time && settings.context.empty() && !settings.concurrent &&
         !stage.operators.empty() && !stage.outputs_final;
}

/// Takes in the conditions and the events of the last operator. False where some operator does something else.
bool add_pipeline(Shape& shape, const Stage& stage, const std::vector<ExpressionPtr>& conditions) {
  const auto emitted = stage.operators.back().spec->emitted();
  if (!emitted) return false;
  PipelineGroup& group = shape.group;
  for (const ExpressionPtr& condition : conditions) {
    if (!shape.add(condition, group.conditions.emplace_back())) return false;
  }
  for (const auto& [name, expression] : emitted->fields) {
    shape.signature += fmt::format(" {}: ", name);
    if (!shape.add(expression, group.fields.emplace_back(name, nullptr).second)) return false;
  }
  for (const Value& constant : shape.constants) shape.signature += fmt::format(" {}", data::name(constant.kind()));
  group.stages = {stage.rank};
  group.types = {emitted->type};
  return true;
}

/// Adds the conditions of the operators from `first` up to the last one, which gives out the events.
bool add_conditions(std::vector<ExpressionPtr>& conditions, const Stage& stage, std::size_t first) {
  for (std::size_t op = first; op + 1 < stage.operators.size(); ++op) {
    conditions.push_back(stage.operators[op].spec->condition());
    if (!conditions.back()) return false;
  }
  return true;
}

/// Of a stream that begins with `field == constant`.
std::optional<Shape> filter_shape(const Stage& stage) {
  if (!is_plain(stage) || stage.inputs.size() != 1) return std::nullopt;
  Shape shape;
  std::vector<ExpressionPtr> conditions;
  if (stage.inputs.front().filter) conditions.push_back(stage.inputs.front().filter);
  if (!add_conditions(conditions, stage, 0) || conditions.empty()) return std::nullopt;
  const auto selector = conditions.front()->selector();
  if (!selector) return std::nullopt;
  conditions.front() = selector->rest;
  shape.group.filters_input = stage.inputs.front().filter != nullptr;
  shape.signature = shape.group.filters_input ? "where" : "";
  if (!add_pipeline(shape, stage, conditions)) return std::nullopt;
  return shape;
}

/// Of a stream that begins with an operator that is run together with others.
std::optional<Shape> operator_shape(const Stage& stage) {
  const auto has_filter = [](const Input& input) { return input.filter != nullptr; };
  if (!is_plain(stage) || stage.operators.size() < 2 || std::ranges::any_of(stage.inputs, has_filter)) return std::nullopt;
  Shape shape;
  shape.signature = stage.operators.front().spec->group_key();
  std::vector<ExpressionPtr> conditions;
  if (shape.signature.empty() || !add_conditions(conditions, stage, 1) || !add_pipeline(shape, stage, conditions)) return std::nullopt;
  return shape;
}

std::vector<std::string> fields_read(const PipelineGroup& group) {
  catalog::FieldUse use;
  for (const ExpressionPtr& condition : group.conditions) {
    if (condition) condition->collect_fields(use);
  }
  for (const auto& [name, expression] : group.fields) expression->collect_fields(use);
  std::vector<std::string> fields;
  std::ranges::copy_if(use.fields, std::back_inserter(fields), [](const std::string& name) { return name.front() != '$'; });
  return fields;
}

/// The stages among these that are connected with no other.
std::vector<std::uint32_t> stages_alone(const Plan& plan, std::span<const std::uint32_t> stages) {
  std::vector<bool> alone(plan.stages.size(), false);
  for (const Component& component : plan.components) {
    alone[component.stages.front()] = component.stages.size() == 1 && component.timers.empty() && !component.stepped;
  }
  std::vector<std::uint32_t> found;
  std::ranges::copy_if(stages, std::back_inserter(found), [&](std::uint32_t rank) { return alone[rank]; });
  std::ranges::sort(found);
  return found;
}

template <typename ShapeOf>
std::vector<PipelineGroup> groups_by(const Plan& plan, std::span<const std::uint32_t> stages, std::size_t least, ShapeOf shape_of) {
  std::map<std::string, std::vector<Shape>> by_signature;
  for (const std::uint32_t rank : stages_alone(plan, stages)) {
    if (std::optional<Shape> shape = shape_of(plan.stages[rank])) by_signature[shape->signature].push_back(std::move(*shape));
  }
  std::vector<PipelineGroup> groups;
  for (auto& [signature, shapes] : by_signature) {
    if (shapes.size() < least) continue;
    PipelineGroup& group = groups.emplace_back(shapes.front().group);
    for (auto member = shapes.begin() + 1; member != shapes.end(); ++member) {
      group.stages.push_back(member->group.stages.front());
      group.types.push_back(member->group.types.front());
    }
    for (std::size_t c = 0; c < shapes.front().constants.size(); ++c) {
      data::ColumnBuilder column;
      for (std::size_t member = 0; member < shapes.size(); ++member) column.value(member, shapes[member].constants[c]);
      group.parameters.push_back(column.finish(shapes.size()));
    }
    group.reads = fields_read(group);
  }
  return groups;
}

/// The condition that a row has to meet first in a stage that reads one type.
std::optional<catalog::Selector> selector_of(const Stage& stage) {
  if (stage.inputs.size() != 1 || !stage.upstream.empty()) return std::nullopt;
  const Input& input = stage.inputs.front();
  if (input.filter) return input.filter->selector();
  if (stage.operators.empty()) return std::nullopt;
  const ExpressionPtr condition = stage.operators.front().spec->condition();
  return condition ? condition->selector() : std::nullopt;
}

/// All that a stream does but for its name; empty where its name may show. The shape is asked for because expressions without one, such as random
/// numbers, may depend on the name.
std::string text_without_name(const Stage& stage) {
  std::string text = stage.operators.empty() ? std::string() : stage.operators.front().spec->common_subplan_key();
  Shape shape;
  std::vector<ExpressionPtr> conditions;
  if (text.empty() || !is_plain(stage) || stage.operators.size() < 2 || !add_conditions(conditions, stage, 1) || !add_pipeline(shape, stage, conditions)) return {};
  for (const Input& input : stage.inputs) {
    if (input.filter) return {};
    text += fmt::format("; {}", input.type);
  }
  for (std::size_t op = 1; op < stage.operators.size(); ++op) text += fmt::format(" .{}", stage.operators[op].spec->describe());
  return text;
}

}  // namespace

std::vector<FilterGroup> filter_groups(const Plan& plan, std::span<const std::uint32_t> stages, std::size_t least) {
  using About = std::tuple<std::string, std::string, data::ColumnKind>;  // type, field, kind of constants
  std::map<About, FilterGroup> found;
  for (const std::uint32_t rank : stages) {
    std::optional<catalog::Selector> selector = selector_of(plan.stages[rank]);
    if (!selector) continue;
    const data::ColumnKind kind = selector->constant.kind() == data::Kind::text ? data::ColumnKind::text : data::ColumnKind::number;
    const std::string& type = plan.stages[rank].inputs.front().type;
    FilterGroup& group = found.try_emplace(About(type, selector->field, kind), FilterGroup{.type = type, .field = selector->field, .kind = kind}).first->second;
    group.stages.push_back(rank);
    group.constants.push_back(std::move(selector->constant));
  }
  std::vector<FilterGroup> groups;
  for (auto& [about, group] : found) {
    if (group.stages.size() >= least) groups.push_back(std::move(group));
  }
  return groups;
}

std::vector<PipelineGroup> groups_behind_filters(const Plan& plan, std::span<const std::uint32_t> stages, std::size_t least) {
  return groups_by(plan, stages, least, &filter_shape);
}

std::vector<PipelineGroup> groups_behind_operators(const Plan& plan, std::span<const std::uint32_t> stages, std::size_t least) {
  return groups_by(plan, stages, least, &operator_shape);
}

std::vector<EqualStreams> equal_streams(const Plan& plan, std::span<const std::uint32_t> stages) {
  std::map<std::string, EqualStreams> by_text;
  for (const std::uint32_t rank : stages_alone(plan, stages)) {
    const Stage& stage = plan.stages[rank];
    const std::string text = text_without_name(stage);
    if (text.empty()) continue;
    EqualStreams& equal = by_text[text];
    equal.stages.push_back(rank);
    equal.types.push_back(stage.operators.back().spec->emitted()->type);
  }
  std::vector<EqualStreams> groups;
  for (auto& [text, equal] : by_text) {
    if (equal.stages.size() > 1) groups.push_back(std::move(equal));
  }
  return groups;
}

}  // namespace varpulis::plan
