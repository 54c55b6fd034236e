#include "plan/prefilter_plan.h"

#include <algorithm>
#include <map>

#include "plan/string_condition.h"
#include "regex/required_literals.h"
#include "regex/wildcard.h"

namespace varpulis::plan {
namespace {

/// The operands of a chain of one operator, in order. Chains can be too long for recursion.
std::vector<catalog::ExpressionPtr> chain_operands(const catalog::ExpressionPtr& chain, expr::BinaryOperator op) {
  std::vector<catalog::ExpressionPtr> operands, pending = {chain};
  while (!pending.empty()) {
    catalog::ExpressionPtr next = std::move(pending.back());
    pending.pop_back();
    const expr::Structure structure = expr::structure_of(next);
    if (structure.is(op)) pending.insert(pending.end(), structure.operands.rbegin(), structure.operands.rend());
    else operands.push_back(std::move(next));
  }
  return operands;
}

/// Calls `visit(part, structure)` for the parts that are not constant, top down, until it returns false.
template <typename Visit>
bool visit_parts(const catalog::ExpressionPtr& whole, Visit visit) {
  for (std::vector<catalog::ExpressionPtr> pending = {whole}; !pending.empty();) {
    const catalog::ExpressionPtr part = std::move(pending.back());
    pending.pop_back();
    if (part->constant() != nullptr) continue;
    const expr::Structure structure = expr::structure_of(part);
    if (!visit(part, structure)) return false;
    pending.insert(pending.end(), structure.operands.begin(), structure.operands.end());
  }
  return true;
}

/// Equal keys mean equal values in every program. None: the value depends on more than the row's fields.
std::optional<std::string> sharing_key(const catalog::ExpressionPtr& expression) {
  std::string key;
  const bool is_shareable = visit_parts(expression, [&](const catalog::ExpressionPtr&, const expr::Structure& part) {
    key += fmt::format("({} {} {}:{}", static_cast<int>(part.form), static_cast<int>(part.op), part.name.size(),
                       part.name);
    for (const catalog::ExpressionPtr& operand : part.operands) {
      const data::Value* const constant = operand->constant();
      key += constant == nullptr ? " _" : fmt::format(" {} {}", static_cast<int>(constant->kind()), operand->text());
    }
    return part.form != expr::Structure::Form::opaque && part.form != expr::Structure::Form::variable;
  });
  if (!is_shareable || key.empty()) return std::nullopt;
  return key;
}

/// A condition that searches strings.
struct SearchingCondition {
  catalog::ExpressionPtr condition;
  const catalog::Globals* globals = nullptr;
  std::vector<catalog::ExpressionPtr> conjuncts = {};  // up to the first one whose evaluation may have effects
  std::vector<catalog::ExpressionPtr> members = {};    // the member accesses in them
  std::size_t patterns = 0;

  /// False if skipping the conjunct could lose a warning, a count or an emitted event.
  bool add(const catalog::ExpressionPtr& conjunct) {
    std::size_t found = 0;
    const bool is_quiet =
        visit_parts(conjunct, [&](const catalog::ExpressionPtr& part, const expr::Structure& structure) {
          if (structure.form == expr::Structure::Form::member) {
            if (!sharing_key(part)) return false;
            members.push_back(part);
          }
          found += searched_patterns(structure);
          return structure.form != expr::Structure::Form::opaque && !may_order_strings(structure);
        });
    if (!is_quiet) return false;
    conjuncts.push_back(conjunct);
    patterns += found;
    return true;
  }

  /// Ordering strings that spell numbers causes a warning.
  [[nodiscard]] bool may_order_strings(const expr::Structure& structure) const {
    if (structure.op < expr::BinaryOperator::less || structure.op > expr::BinaryOperator::greater_equal) return false;
    return std::ranges::all_of(structure.operands, [&](const catalog::ExpressionPtr& operand) {
      const data::Value* const value = fixed_value(operand, *globals);
      return value == nullptr || value->kind() == data::Kind::text;
    });
  }

  /// `==` and `in` take constant time, so they count only if their subject has to be computed.
  [[nodiscard]] std::size_t searched_patterns(const expr::Structure& structure) const {
    const std::optional<StringCondition> found = string_condition(structure, *globals);
    if (!found) return 0;
    if (found->match != StringCondition::Match::whole || found->accepts_scalars) return found->patterns.size();
    return expr::structure_of(found->subject).form == expr::Structure::Form::call ? 1 : 0;
  }
};

class PrefilterBuilder {
 public:
  void add(const SearchingCondition& from) {
    PrefilteredCondition result{.condition = from.condition,
                                .formula = formula_of(Form::conjunction, from.conjuncts, *from.globals)};
    for (const catalog::ExpressionPtr& member : from.members) {
      const std::uint32_t shared = *share(member, Role::remarks);
      if (std::ranges::count(result.remarking, shared) == 0) result.remarking.push_back(shared);
    }
    group_.conditions.push_back(std::move(result));
  }

  [[nodiscard]] PrefilterGroup finish() {
    for (auto& [index, numbered] : sets_) {
      std::vector<regex::Literals> sets(numbered.size());
      for (const auto& [literals, set] : numbered) sets[set] = literals;
      SharedExpression& shared = group_.shared[index];
      shared.sets = sets.size();
      shared.search.emplace(sets, shared.role == Role::folded_search);
    }
    return std::move(group_);
  }

 private:
  using Formula = PrefilterFormula;
  using Form = PrefilterFormula::Form;
  using Role = SharedExpression::Role;
  using Match = StringCondition::Match;

  static Formula combine(Form form, std::vector<Formula> operands) {
    if (form != Form::negation && operands.size() == 1) return std::move(operands.front());
    return {.form = form, .operands = std::move(operands)};
  }

  std::optional<std::uint32_t> share(const catalog::ExpressionPtr& expression, Role role) {
    std::optional<std::string> key = sharing_key(expression);
    if (!key) return std::nullopt;
    const auto [entry, is_new] =
        indexes_.try_emplace({role, std::move(*key)}, static_cast<std::uint32_t>(group_.shared.size()));
    if (is_new) group_.shared.push_back({.expression = expression, .role = role});
    return entry->second;
  }

  Formula test(const catalog::ExpressionPtr& expression) {
    const std::optional<std::uint32_t> shared = share(expression, Role::test);
    return shared ? Formula{.form = Form::test, .shared = *shared} : Formula();
  }

  /// True if one of the literals occurs in the subject.
  Formula search(const StringCondition& condition, regex::Literals literals) {
    const auto shared = share(condition.subject, condition.match == Match::regex ? Role::folded_search : Role::search);
    if (!shared) return {};
    auto& sets = sets_[*shared];
    const auto entry = sets.try_emplace(std::move(literals), static_cast<std::uint32_t>(sets.size())).first;
    return {.form = condition.accepts_scalars ? Form::scalar_search : Form::string_search,
            .shared = *shared,
            .set = entry->second};
  }

  Formula search_all(const StringCondition& condition, const regex::Literals& literals) {
    std::vector<Formula> searches;
    for (const regex::Literal& literal : literals) searches.push_back(search(condition, regex::Literals(1, literal)));
    return combine(Form::conjunction, std::move(searches));
  }

  /// Evaluates `expression` only where one of `guards`, which it implies, may hold.
  Formula guarded_test(std::vector<Formula> guards, const catalog::ExpressionPtr& expression) {
    return combine(Form::conjunction, {combine(Form::disjunction, std::move(guards)), test(expression)});
  }

  Formula wildcard_formula(const StringCondition& condition, const catalog::ExpressionPtr& expression) {
    regex::Literals sufficient;
    std::vector<Formula> guards, alternatives;
    for (const std::string& pattern : condition.patterns) {
      const regex::Wildcard wildcard(pattern);
      if (wildcard.is_literal()) sufficient.push_back(wildcard.literals().front());
      else guards.push_back(search_all(condition, wildcard.literals()));
    }
    if (!sufficient.empty()) alternatives.push_back(search(condition, std::move(sufficient)));
    if (!guards.empty()) alternatives.push_back(guarded_test(std::move(guards), expression));
    return combine(Form::disjunction, std::move(alternatives));
  }

  Formula regex_formula(const StringCondition& condition, const catalog::ExpressionPtr& expression) {
    std::vector<Formula> guards;
    for (const std::string& pattern : condition.patterns) {
      std::vector<Formula> required;
      for (regex::Literals& set : regex::required_literals(pattern))
        required.push_back(search(condition, std::move(set)));
      if (required.empty()) return test(expression);
      guards.push_back(combine(Form::conjunction, std::move(required)));
    }
    return guarded_test(std::move(guards), expression);
  }

  Formula literal_formula(const StringCondition& condition) {
    regex::Literals literals;
    for (const std::string& pattern : condition.patterns) {
      literals.push_back({.text = pattern,
                          .at_start = condition.match == Match::whole || condition.match == Match::prefix,
                          .at_end = condition.match == Match::whole || condition.match == Match::suffix});
    }
    if (condition.match == Match::all_substrings) return search_all(condition, literals);
    Formula found = search(condition, std::move(literals));
    if (condition.is_negated) return combine(Form::negation, std::vector<Formula>(1, found));
    return found;
  }

  Formula formula_of(Form form, const std::vector<catalog::ExpressionPtr>& operands, const catalog::Globals& globals) {
    std::vector<Formula> formulas;
    formulas.reserve(operands.size());
    for (const catalog::ExpressionPtr& operand : operands) formulas.push_back(formula_of(operand, globals));
    // Shared expressions have no effects, so their order is free. Searches are the cheapest way to decide a row.
    std::stable_partition(formulas.begin(), formulas.end(), [&](const Formula& each) { return !calls_function(each); });
    return combine(form, std::move(formulas));
  }

  [[nodiscard]] bool calls_function(const Formula& formula) const {
    if (formula.form == Form::test)
      return expr::structure_of(group_.shared[formula.shared].expression).form == expr::Structure::Form::call;
    return std::ranges::any_of(formula.operands, [&](const Formula& each) { return calls_function(each); });
  }

  Formula formula_of(const catalog::ExpressionPtr& expression, const catalog::Globals& globals) {
    const expr::Structure structure = expr::structure_of(expression);
    if (structure.form == expr::Structure::Form::negation)
      return formula_of(Form::negation, structure.operands, globals);
    if (structure.is(expr::BinaryOperator::logical_and))
      return formula_of(Form::conjunction, chain_operands(expression, structure.op), globals);
    if (structure.is(expr::BinaryOperator::logical_or))
      return formula_of(Form::disjunction, chain_operands(expression, structure.op), globals);
    const std::optional<StringCondition> condition = string_condition(structure, globals);
    if (!condition) return test(expression);
    if (condition->match == Match::wildcard) return wildcard_formula(*condition, expression);
    return condition->match == Match::regex ? regex_formula(*condition, expression) : literal_formula(*condition);
  }

  PrefilterGroup group_;
  std::map<std::pair<Role, std::string>, std::uint32_t> indexes_;           // of shared expressions
  std::map<std::uint32_t, std::map<regex::Literals, std::uint32_t>> sets_;  // by shared expression
};

using ConditionsByInput = std::map<std::string_view, std::vector<SearchingCondition>>;

void find_searching_conditions(const Plan& plan, ConditionsByInput& found) {
  const auto consider = [&](const Input& input, const catalog::ExpressionPtr& condition) {
    SearchingCondition searching{.condition = condition, .globals = &plan.globals};
    for (const catalog::ExpressionPtr& conjunct : chain_operands(condition, expr::BinaryOperator::logical_and)) {
      if (!searching.add(conjunct)) break;
    }
    if (searching.patterns > 0) found[input.type].push_back(std::move(searching));
  };
  for (const Stage& stage : plan.stages) {
    for (const Input& input : stage.inputs) {
      if (input.filter) consider(input, input.filter);
    }
    for (const catalog::BoundOperator& each : stage.operators) {
      if (stage.inputs.size() != 1 || !each.spec->condition()) break;
      consider(stage.inputs.front(), each.spec->condition());
    }
  }
}

}  // namespace

std::vector<PrefilterGroup> prefilter_groups(std::span<const Plan* const> plans) {
  ConditionsByInput by_input;
  for (const Plan* const plan : plans) {
    if (plan->fast_paths) find_searching_conditions(*plan, by_input);
  }
  std::vector<PrefilterGroup> groups;
  for (const auto& [input, conditions] : by_input) {
    std::size_t patterns = 0;
    for (const SearchingCondition& each : conditions) patterns += each.patterns;
    if (conditions.size() < prefiltered_conditions_min && patterns < prefiltered_patterns_min) continue;
    PrefilterBuilder builder;
    for (const SearchingCondition& each : conditions) builder.add(each);
    groups.push_back(builder.finish());
  }
  return groups;
}

}  // namespace varpulis::plan
