#include "live/first_filters.h"

#include "catalog/notice.h"
#include "expr/node.h"
#include "live/row_filters.h"
#include "plan/field_checks.h"

namespace varpulis::live {
namespace {

constexpr std::size_t alternatives_max = 4;  // testing more costs as much as building the row

/// What one input of a stage does with a row before it can reject it.
class LeadingConditions {
 public:
  LeadingConditions(const plan::Stage& stage, const plan::Input& input) : stage_(stage), input_(input) {
    if (stage.inputs.size() > 1 && !stage.is_merge) return;
    if (input.filter) add(input.filter);
    for (std::size_t i = 0; i < stage.operators.size() && stage.operators[i].spec->condition(); ++i)
      add(stage.operators[i].spec->condition());
    if (others_.everything) bounds_.clear();
  }

  void add_to(codec::FirstFilter& filter) const {
    filter.alternatives.push_back(bounds_);
    filter.other_fields.insert(others_.fields.begin(), others_.fields.end());
  }

 private:
  void add(const catalog::ExpressionPtr& condition) {
    if (const auto sides = expr::as_node(condition).operands_of(expr::BinaryOperator::logical_and)) {
      add(sides->left);
      return add(sides->right);
    }
    codec::MemberBound member;
    const catalog::ExpressionPtr operand = compared_operand(condition, member.bound);
    if (operand && find_path(operand, member)) bounds_.push_back(std::move(member));
    else condition->collect_fields(others_);
  }

  [[nodiscard]] bool find_path(const catalog::ExpressionPtr& operand, codec::MemberBound& member) const {
    const expr::Structure part = expr::structure_of(operand);
    if (part.form == expr::Structure::Form::field) {
      member.bound.field = part.name;
      return !part.name.starts_with('$') && !part.name.starts_with('#');
    }
    if (part.form != expr::Structure::Form::member) return false;
    if (!part.operands.empty()) {
      member.members.insert(member.members.begin(), part.name.substr(part.name.find('.') + 1));
      return find_path(part.operands.front(), member);
    }
    // `a.b` means the field `a.b` or `a_b` if there is one, and the field `b` if `a` names the event.
    const std::string text = operand->text();
    if (!part.event_fields.empty() || std::ranges::count(text, '.') != 1 || text.find('?') != std::string::npos)
      return false;
    const std::string object = text.substr(0, text.find('.')), name = text.substr(object.size() + 1);
    member.bound.field = object;
    member.members.insert(member.members.begin(), name);
    member.shadowing_fields = {text, object + "_" + name};
    return object != input_.type && object != stage_.name;
  }

  const plan::Stage& stage_;
  const plan::Input& input_;
  std::vector<codec::MemberBound> bounds_;
  catalog::FieldUse others_;
};

/// Adds what the runtime reads of all input rows: notices, sampled fields and shard keys.
void add_observed_fields(const plan::Plan& plan, std::map<std::string, codec::FirstFilter>& filters) {
  const auto add = [&filters](const std::string& type, const std::string& field) {
    if (const auto found = filters.find(type); found != filters.end()) found->second.other_fields.insert(field);
  };
  for (const std::string& type : plan.projection.types()) {
    for (const std::string& name : plan.projection.find(type)->fields) {
      if (const std::optional<catalog::Notice> notice = catalog::Notice::of(name)) add(type, notice->field);
    }
  }
  const plan::FieldChecks checks = plan::field_checks(plan);
  for (const plan::FieldCheck& check : checks.checks) {
    for (const plan::InputField& input : check.origins) add(input.type, input.field);
    for (const plan::InputField& input : check.other) add(input.type, input.field);
  }
  for (const plan::KeyCheck& key : checks.keys) {
    for (const plan::KeySource& source : key.sources) add(source.input.type, source.input.field);
  }
  for (const plan::Component& component : plan.components) {
    for (const plan::ShardKey& key : component.division.keys) {
      for (const std::string& field : key.fields) add(key.type, field);
    }
  }
}

}  // namespace

std::map<std::string, codec::FirstFilter> first_filters(const plan::Plan& plan) {
  if (plan.reads_sigma_events) return {};
  std::map<std::string, codec::FirstFilter> filters;
  for (const plan::Stage& stage : plan.stages) {
    if (stage.settings.event_time) return {};  // late rows are handled before any filter
    for (const plan::Input& input : stage.inputs) LeadingConditions(stage, input).add_to(filters[input.type]);
  }
  std::erase_if(filters, [](const auto& entry) {
    return entry.second.alternatives.size() > alternatives_max ||
           std::ranges::any_of(entry.second.alternatives, [](const auto& bounds) { return bounds.empty(); });
  });
  if (!filters.empty()) add_observed_fields(plan, filters);
  return filters;
}

}  // namespace varpulis::live
