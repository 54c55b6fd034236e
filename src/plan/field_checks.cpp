#include "plan/field_checks.h"

#include <algorithm>
#include <array>
#include <map>

#include "catalog/input_columns.h"
#include "data/amount.h"
#include "data/any_case.h"
#include "expr/structure.h"
#include "plan/key_checks.h"

namespace varpulis::plan {
namespace {

/// Collects the checks of one stage.
class StageFieldChecks {
 public:
  StageFieldChecks(const Plan& plan, const FieldOrigins& origins, const Stage& stage, KeyChecks& keys,
                   FieldChecks& into)
      : plan_(plan), origins_(origins), stage_(stage), keys_(keys), into_(into) {}

  void run() {
    for (const Input& input : stage_.inputs) add_condition(input.filter, input_of(input.type));
    for (std::uint32_t op = 0; op < stage_.operators.size(); ++op) {
      add_operator(op);
      keys_.add_operator(stage_.operators[op], {.stage = &stage_, .op = op});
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

  void add_operator(std::uint32_t op) {
    const catalog::OperatorSpec& spec = *stage_.operators[op].spec;
    pattern_ = spec.pattern() ? spec.pattern() : catalog::key_use_of(spec).pattern;
    if (pattern_) return add_pattern();
    add_condition(spec.condition(), {.stage = &stage_, .op = op});
    catalog::FieldUse use;
    spec.collect_fields(use);
    if (stage_.operators[op].name == catalog::input_columns_name) add_columns(use, op);
    for (const ExpressionPtr& argument : use.aggregated) {
      add_condition(argument, {.stage = &stage_, .op = op});
      add_aggregated(argument, op);
      add_bounds(argument, op);
    }
  }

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
  [[nodiscard]] RowsAt input_of(const catalog::PatternStep& step) const { return rows_of_step(stage_, step); }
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
    const catalog::CapturedField* const slot = slot_of(expression);
    return slot != nullptr ? side_of(*slot) : Side();
  }
  /// Null unless the expression is a field of an earlier step.
  [[nodiscard]] const catalog::CapturedField* slot_of(const ExpressionPtr& expression) const {
    const expr::Structure structure = expr::structure_of(expression);
    if (!pattern_ || structure.form != Form::opaque || structure.read_as_time || expression->constant() != nullptr)
      return nullptr;
    const std::string text = expression->text();
    for (const catalog::CapturedField& slot : pattern_->slots) {
      if (text == fmt::format("{}.{}", pattern_->steps[slot.step].alias, slot.field)) return &slot;
    }
    return nullptr;
  }

  [[nodiscard]] KeyTrace key_of(const catalog::CapturedField& slot) const {
    return origins_.of_key(input_of(pattern_->steps[slot.step]), expr::field(slot.field));
  }
  /// `a.user.id` is a member of the captured field `a.user`.
  [[nodiscard]] KeyTrace key_of(const ExpressionPtr& expression, const RowsAt& rows) const {
    std::vector<std::string> members;
    for (ExpressionPtr object = expression; pattern_;) {
      if (const catalog::CapturedField* const slot = slot_of(object)) {
        KeyTrace trace = key_of(*slot);
        for (KeySource& source : trace.sources)
          source.members.insert(source.members.end(), members.rbegin(), members.rend());
        return trace;
      }
      const expr::Structure part = expr::structure_of(object);
      if (part.form != Form::member || part.operands.empty()) break;
      members.push_back(part.name.substr(part.name.find('.') + 1));
      object = part.operands.front();
    }
    const bool reads_captured = pattern_ && !expression->dependence().captured.empty();
    return reads_captured ? KeyTrace{.is_complete = false} : origins_.of_key(rows, expression);
  }

  /// An equality links events if its sides come from different ones. False: it compares fields of one event.
  bool add_link(const expr::Structure& equality, const RowsAt& rows) {
    const ExpressionPtr &left = equality.operands[0], &right = equality.operands[1];
    if (left->constant() != nullptr || right->constant() != nullptr) return false;
    if (guarded_.contains(left->text()) || guarded_.contains(right->text())) return false;
    std::vector<KeyTrace> sides{key_of(left, rows), key_of(right, rows)};
    if (sides[0].sources.empty() || sides[1].sources.empty()) return false;
    const bool has_captured =
        pattern_ && (!left->dependence().captured.empty() || !right->dependence().captured.empty());
    if (!has_captured && sides[0].sources.back().input.type == sides[1].sources.back().input.type) return false;
    keys_.add_link(stage_, std::move(sides));
    return true;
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
  void note_guard(const expr::Structure& call, const RowsAt& rows) {
    static constexpr std::array<std::string_view, 15> guards{
        "type_of",   "is_array", "is_bool", "is_float", "is_int", "is_map",   "is_string", "str",
        "to_string", "int",      "to_int",  "try_int",  "float",  "to_float", "try_float"};
    if (call.operands.empty() || std::ranges::count(guards, std::string_view(call.name)) == 0) return;
    guarded_.insert(call.operands.front()->text());
    into_.may_be_text.emplace(stage_.rank, call.operands.front()->text());
    if (call.name == "type_of" || call.name.starts_with("is_")) keys_.note_type_test(call.operands.front(), rows);
  }

  /// The operations `==`, `!=`, `in` and `not in` of a condition. Also notes its guards.
  std::vector<expr::Structure> equalities_of(const ExpressionPtr& condition, const RowsAt& rows) {
    std::vector<expr::Structure> found;
    std::vector<ExpressionPtr> open{condition};
    while (!open.empty()) {
      expr::Structure part = expr::structure_of(open.back());
      open.pop_back();
      for (std::size_t i = part.operands.size(); i-- > 0;) open.push_back(part.operands[i]);
      if (part.form == Form::call) note_guard(part, rows);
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
    for (const expr::Structure& equality : equalities_of(condition, rows)) {
      const bool is_membership = equality.is(Op::in) || equality.is(Op::not_in);
      const Side left = side_of(equality.operands[0], rows);
      add_constants(left, constant_kinds(equality.operands[1], is_membership));
      if (is_membership) continue;
      const Side right = side_of(equality.operands[1], rows);
      add_constants(right, constant_kinds(equality.operands[0], false));
      if (!add_link(equality, rows)) add_pair(left, right);
    }
    keys_.add_lookups(condition, rows);
  }

  void add_step(const catalog::StepCondition& condition, const RowsAt& rows) {
    for (const ExpressionPtr& part : {condition.local, condition.residual, condition.to_previous})
      add_condition(part, rows);
    for (const catalog::StepCondition::Equality& equality : condition.equalities)
      keys_.add_link(stage_, {origins_.of_key(rows, equality.candidate), key_of(pattern_->slots[equality.slot])});
  }

  void add_pattern() {
    const std::vector<catalog::PatternStep>& steps = pattern_->steps;
    for (const catalog::PatternStep& step : steps) add_step(step.condition, input_of(step));
    for (const catalog::PatternNegation& negation : pattern_->negations)
      add_step(negation.condition, input_of(negation.type));
  }

  /// Checks the fields without which the argument has no value.
  void add_aggregated(const ExpressionPtr& argument, std::uint32_t op) {
    const expr::Structure part = expr::structure_of(argument);
    if (part.read_as_time) return add_aggregated(part.read_as_time, op);
    if (part.sees_null || part.is(Op::logical_or) || part.name.starts_with("?.")) return;
    if (part.operands.empty()) {
      const Side side = side_of(argument, {.stage = &stage_, .op = op});
      if (!is_window_bound(side)) add_presence(side, op);
      return;
    }
    // The left side of `and` may guard the right one.
    const bool is_guarded = part.is(Op::logical_and) && tests_for_null(part.operands.front());
    for (std::size_t i = 0; i < (is_guarded ? 1 : part.operands.size()); ++i) add_aggregated(part.operands[i], op);
  }
  static bool is_window_bound(const Side& side) {
    return !side.origins.empty() &&
           (side.origins.front().field == "window_start" || side.origins.front().field == "window_end");
  }
  /// Without a window, its bounds are ordinary fields, wherever they occur in the argument.
  void add_bounds(const ExpressionPtr& argument, std::uint32_t op) {
    if (stage_.operators[op].spec->flags().aggregates) return;
    catalog::FieldUse use;
    argument->collect_fields(use);
    for (const std::string bound : {"window_start", "window_end"}) {
      if (use.fields.contains(bound)) add_presence(side_of(bound, {.stage = &stage_, .op = op}), op);
    }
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
  KeyChecks& keys_;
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
  KeyChecks keys(plan, origins, found);
  for (const Stage& stage : plan.stages) StageFieldChecks(plan, origins, stage, keys, found).run();
  return found;
}

}  // namespace varpulis::plan
