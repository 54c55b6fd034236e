#include "plan/field_checks.h"

#include <algorithm>
#include <array>
#include <map>

#include "catalog/input_columns.h"
#include "data/amount.h"
#include "data/any_case.h"
#include "expr/structure.h"

namespace varpulis::plan {
namespace {

/// Collects the checks of one stage.
class StageFieldChecks {
 public:
  StageFieldChecks(const Plan& plan, const FieldOrigins& origins, const Stage& stage, FieldChecks& into)
      : plan_(plan), origins_(origins), stage_(stage), into_(into) {}

  void run() {
    for (const Input& input : stage_.inputs) add_condition(input.filter, input_of(input.type));
    for (std::uint32_t op = 0; op < stage_.operators.size(); ++op) {
      const catalog::OperatorSpec& spec = *stage_.operators[op].spec;
      pattern_ = spec.pattern();
      if (pattern_) {
        add_pattern();
        continue;
      }
      add_condition(spec.condition(), {.stage = &stage_, .op = op});
      add_join_keys(spec.state_scope());
      catalog::FieldUse use;
      spec.collect_fields(use);
      if (stage_.operators[op].name == catalog::input_columns_name) add_columns(use, op);
      for (const ExpressionPtr& argument : use.aggregated) {
        add_condition(argument, {.stage = &stage_, .op = op});
        add_aggregated(argument, op);
      }
    }
  }

 private:
  using ExpressionPtr = catalog::ExpressionPtr;
  using Form = expr::Structure::Form;
  using Need = FieldCheck::Need;
  using Op = expr::BinaryOperator;
  struct Side {
    std::string name;
    std::vector<InputField> origins;  // empty: it is no input field
  };

  /// In SQL a missing field is NULL, which would hide a misspelled name.
  void add_columns(const catalog::FieldUse& use, std::uint32_t op) {
    const auto is_optional_time = [this](const InputField& input) {
      const auto table = std::ranges::find(plan_.sql.tables, input.type, &sema::SqlTable::type);
      return table != plan_.sql.tables.end() && table->is_time_optional &&
             data::name_matches(table->time_column, data::unmarked(input.field));
    };
    for (const std::string& field : use.fields) {
      Side side = side_of(field, {.stage = &stage_, .op = op});
      if (!side.origins.empty() && std::ranges::none_of(side.origins, is_optional_time))
        into_.checks.push_back(
            {.need = Need::column, .stage = stage_.rank, .op = op, .name = field, .origins = std::move(side.origins)});
    }
  }

  [[nodiscard]] RowsAt input_of(const std::string& type) const { return {.stage = &stage_, .type = type}; }
  [[nodiscard]] RowsAt input_of(const catalog::PatternStep& step) const {
    return input_of(step.input.empty() ? step.type : step.input);
  }
  [[nodiscard]] Side side_of(const std::string& field, const RowsAt& rows) const {
    return {field, origins_.of(rows, {field})};
  }
  [[nodiscard]] Side side_of(const catalog::CapturedField& slot) const {
    const catalog::PatternStep& step = pattern_->steps[slot.step];
    return {fmt::format("{}.{}", step.alias, slot.field), origins_.of(input_of(step), {slot.field})};
  }
  [[nodiscard]] Side side_of(const ExpressionPtr& expression, const RowsAt& rows) const {
    const expr::Structure structure = expr::structure_of(expression);
    if (structure.form == Form::field) return side_of(structure.name, rows);
    if (!structure.event_fields.empty()) return {expression->text(), origins_.of(rows, structure.event_fields)};
    if (!pattern_ || structure.form != Form::opaque || structure.read_as_time || expression->constant() != nullptr)
      return {};
    const std::string text = expression->text();
    for (const catalog::CapturedField& slot : pattern_->slots) {
      if (text == fmt::format("{}.{}", pattern_->steps[slot.step].alias, slot.field)) return side_of(slot);
    }
    return {};
  }

  /// The kinds of a constant, or of its elements. Null does not count.
  [[nodiscard]] KindSet constant_kinds(const ExpressionPtr& expression, bool of_elements) const {
    const data::Value* value = expression->constant();
    if (const expr::Structure structure = expr::structure_of(expression); structure.form == Form::variable) {
      const catalog::Globals::Entry* const entry = plan_.globals.find(structure.name);
      if (entry != nullptr && !entry->is_mutable) value = &entry->value;
    }
    if (value == nullptr) return 0;
    KindSet kinds = of_elements ? 0 : kind_set_of(*value);
    if (of_elements && value->kind() == data::Kind::array) {
      for (const data::Value& element : value->as_array()) kinds |= kind_set_of(element);
    }
    return kinds & ~kind_bit(data::Kind::null);
  }

  /// A program that tests or converts the type of a field expects several types.
  void note_guard(const expr::Structure& call) {
    static constexpr std::array<std::string_view, 15> guards{
        "type_of",   "is_array", "is_bool", "is_float", "is_int", "is_map",   "is_string", "str",
        "to_string", "int",      "to_int",  "try_int",  "float",  "to_float", "try_float"};
    if (call.operands.empty() || std::ranges::count(guards, std::string_view(call.name)) == 0) return;
    guarded_.insert(call.operands.front()->text());
    into_.may_be_text.emplace(stage_.rank, call.operands.front()->text());
  }

  /// The operations `==`, `!=`, `in` and `not in` of a condition. Also notes its guards.
  std::vector<expr::Structure> equalities_of(const ExpressionPtr& condition) {
    std::vector<expr::Structure> found;
    std::vector<ExpressionPtr> open{condition};
    while (!open.empty()) {
      expr::Structure part = expr::structure_of(open.back());
      open.pop_back();
      for (std::size_t i = part.operands.size(); i-- > 0;) open.push_back(part.operands[i]);
      if (part.form == Form::call) note_guard(part);
      if (part.is(Op::equal) || part.is(Op::not_equal) || part.is(Op::in) || part.is(Op::not_in))
        found.push_back(std::move(part));
    }
    return found;
  }

  void add_condition(const ExpressionPtr& condition, const RowsAt& rows) {
    if (!condition) return;
    // One check for all constants of a field, so that `x == 1 or x == "1"` accepts either kind.
    std::map<std::string, std::size_t> checks;
    const auto add_constants = [&](const Side& side, KindSet kinds) {
      if (kinds == 0) return;
      if ((kinds & kind_bit(data::Kind::text)) != 0) into_.may_be_text.emplace(stage_.rank, side.name);
      if (!is_checked(side)) return;
      const auto [known, is_new] = checks.try_emplace(side.name, into_.checks.size());
      if (is_new) add(Need::kind_of_constants, side);
      into_.checks[known->second].constants |= kinds;
    };
    for (const expr::Structure& equality : equalities_of(condition)) {
      const bool is_membership = equality.is(Op::in) || equality.is(Op::not_in);
      const Side left = side_of(equality.operands[0], rows);
      add_constants(left, constant_kinds(equality.operands[1], is_membership));
      if (is_membership) continue;
      const Side right = side_of(equality.operands[1], rows);
      add_constants(right, constant_kinds(equality.operands[0], false));
      add_pair(left, right);
    }
  }

  void add_step(const catalog::StepCondition& condition, const RowsAt& rows) {
    for (const ExpressionPtr& part : {condition.local, condition.residual, condition.to_previous})
      add_condition(part, rows);
    for (const catalog::StepCondition::Equality& equality : condition.equalities)
      add_pair(side_of(equality.candidate, rows), side_of(pattern_->slots[equality.slot]));
  }

  void add_pattern() {
    const std::vector<catalog::PatternStep>& steps = pattern_->steps;
    for (const catalog::PatternStep& step : steps) add_step(step.condition, input_of(step));
    for (const catalog::PatternNegation& negation : pattern_->negations)
      add_step(negation.condition, input_of(negation.type));
    if (const std::string& key = pattern_->partition_field; !key.empty() && pattern_->alternatives.size() == 1) {
      for (const catalog::PatternStep& step : steps) {
        if (step.type != steps.front().type)
          add_pair(side_of(key, input_of(steps.front())), side_of(key, input_of(step)));
      }
    }
  }

  void add_join_keys(const catalog::StateScope& scope) {
    for (const std::vector<catalog::SourceField>& key : scope.join_keys) {
      for (std::size_t s = 1; s < key.size(); ++s)
        add_pair(side_of(key[0].field, input_of(key[0].type)), side_of(key[s].field, input_of(key[s].type)));
    }
  }

  /// Checks the fields without which the argument has no value.
  void add_aggregated(const ExpressionPtr& argument, std::uint32_t op) {
    const expr::Structure part = expr::structure_of(argument);
    if (part.read_as_time) return add_aggregated(part.read_as_time, op);
    if (part.sees_null || part.is(Op::logical_or) || part.name.starts_with("?.")) return;
    if (part.operands.empty()) return add_presence(side_of(argument, {.stage = &stage_, .op = op}), op);
    // The left side of `and` may guard the right one.
    const bool is_guarded = part.is(Op::logical_and) && tests_for_null(part.operands.front());
    for (std::size_t i = 0; i < (is_guarded ? 1 : part.operands.size()); ++i) add_aggregated(part.operands[i], op);
  }
  static bool tests_for_null(const ExpressionPtr& condition) {
    const expr::Structure part = expr::structure_of(condition);
    return part.sees_null || std::ranges::any_of(part.operands, &tests_for_null);
  }

  [[nodiscard]] bool is_checked(const Side& side) const {
    return !side.origins.empty() && !guarded_.contains(side.name);
  }
  void add_pair(const Side& left, const Side& right) {
    if (is_checked(left) && is_checked(right)) add(Need::kind_of_other, left).other = right.origins;
  }
  void add_presence(const Side& side, std::uint32_t op) {
    if (!side.origins.empty()) add(Need::presence, side).op = op;
  }
  FieldCheck& add(Need need, const Side& side) {
    into_.checks.push_back({.need = need, .stage = stage_.rank, .name = side.name, .origins = side.origins});
    return into_.checks.back();
  }

  const Plan& plan_;
  const FieldOrigins& origins_;
  const Stage& stage_;
  FieldChecks& into_;
  catalog::PatternPtr pattern_;  // of the current operator
  std::set<std::string> guarded_;
};

}  // namespace

KindSet kind_set_of(const data::Value& value) {
  return kind_bit(value.kind()) | kind_bit(data::for_calculation(value).kind());
}

std::string_view missing_column_hint(std::string_view column) {
  static constexpr std::pair<std::string_view, std::string_view> pseudo_columns[] = {
      {"classifier", "for the pattern variable of a row, write CLASSIFIER()"},
      {"match_number", "for the number of a match, write MATCH_NUMBER()"},
      {"rownum", "to number the rows, write ROW_NUMBER() OVER (ORDER BY ts), where `ts` is the time column"},
      {"rowid", "to number the rows, write ROW_NUMBER() OVER (ORDER BY ts), where `ts` is the time column"},
      {"rowtime", "for the time of a row, name the time column or write `$rowtime`"},
      {"proctime", "for the processing time, write PROCTIME()"}};
  for (const auto& [name, hint] : pseudo_columns) {
    if (data::equal_in_any_case(name, column)) return hint;
  }
  return "check the name; strings need single quotes";
}

FieldChecks field_checks(const Plan& plan) {
  FieldChecks found;
  if (plan.reads_sigma_events) return found;
  const FieldOrigins origins(plan);
  for (const Stage& stage : plan.stages) StageFieldChecks(plan, origins, stage, found).run();
  return found;
}

}  // namespace varpulis::plan
