#include "sema/claims.h"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>

#include "data/compare.h"
#include "expr/arithmetic.h"
#include "sema/constant_value.h"

namespace varpulis::sema {
namespace {

using data::Value;
using expr::BinaryOperator;

/// Of one pair of values, and elements of a list: more are not worth the time that it takes to compare all with all.
constexpr std::size_t claims_max = 64;
constexpr std::size_t elements_max = 256;

std::optional<BinaryOperator> comparison(vpl::BinaryOperator op) {
  switch (op) {
    case vpl::BinaryOperator::equal: return BinaryOperator::equal;
    case vpl::BinaryOperator::not_equal: return BinaryOperator::not_equal;
    case vpl::BinaryOperator::less: return BinaryOperator::less;
    case vpl::BinaryOperator::less_equal: return BinaryOperator::less_equal;
    case vpl::BinaryOperator::greater: return BinaryOperator::greater;
    case vpl::BinaryOperator::greater_equal: return BinaryOperator::greater_equal;
    default: return std::nullopt;
  }
}

/// Takes conditions apart.
class ClaimReader {
 public:
  ClaimReader(Analysis& analysis, Scope& scope, Claims& to) : analysis_(analysis), scope_(scope), to_(to) {}

  /// `condition` has to be true, or false if `is_false`.
  void read(const vpl::Expression& condition, bool is_false, SourceSpan at) {
    if (const auto* unary = std::get_if<vpl::Unary>(&condition.node);
        unary != nullptr && unary->op == vpl::UnaryOperator::logical_not) {
      read(*unary->operand, !is_false, at);
      return;
    }
    const auto* binary = std::get_if<vpl::Binary>(&condition.node);
    if (binary != nullptr &&
        binary->op == (is_false ? vpl::BinaryOperator::logical_or : vpl::BinaryOperator::logical_and)) {
      read(*binary->left, is_false, binary->left->at);
      read(*binary->right, is_false, binary->right->at);
      return;
    }
    if (!is_repeatable(analysis_, condition)) {
      to_.is_complete = false;
      return;
    }
    const Value value = constant_value(analysis_, scope_, condition);
    if (value.kind() == data::Kind::boolean) {
      if (value.as_boolean() == is_false)
        add({.subject = text(condition), .constant = Value::array({}), .op = BinaryOperator::in, .at = at});
      return;
    }
    if (const auto* is_null = std::get_if<vpl::IsNull>(&condition.node)) {
      add({.subject = text(*is_null->operand), .is_false = is_false != is_null->negated, .at = at});
    } else if (binary == nullptr || !add_comparison(*binary, is_false, at)) {
      add({.subject = text(condition), .constant = Value::boolean(!is_false), .at = at});
    }
  }

 private:
  bool add_comparison(const vpl::Binary& node, bool is_false, SourceSpan at) {
    const Value left = constant_value(analysis_, scope_, *node.left);
    const Value right = constant_value(analysis_, scope_, *node.right);
    if (node.op == vpl::BinaryOperator::in || node.op == vpl::BinaryOperator::not_in) {
      if (right.kind() != data::Kind::array || right.as_array().size() > elements_max) return false;
      add({.subject = text(*node.left),
           .constant = right,
           .op = BinaryOperator::in,
           .is_false = is_false != (node.op == vpl::BinaryOperator::not_in),
           .at = at});
      return true;
    }
    const std::optional<BinaryOperator> op = comparison(node.op);
    if (!op) return false;
    if (!right.is_missing()) {
      add({.subject = text(*node.left), .constant = right, .op = *op, .is_false = is_false, .at = at});
    } else if (!left.is_missing()) {
      add({.subject = text(*node.right), .constant = left, .op = expr::mirrored(*op), .is_false = is_false, .at = at});
    } else {
      std::string subject = text(*node.left);
      std::string other = text(*node.right);
      const bool turns = other < subject;
      if (turns) std::swap(subject, other);
      add({.subject = std::move(subject),
           .other = std::move(other),
           .op = turns ? expr::mirrored(*op) : *op,
           .is_false = is_false,
           .at = at});
    }
    return true;
  }

  void add(Claim claim) {
    if (claim.subject.empty()) {
      to_.is_complete = false;
    } else {
      to_.all.push_back(std::move(claim));
    }
  }

  /// Empty, and so before all others, for what never has a value. What is wrong with the expression was told when the condition was bound.
  std::string text(const vpl::Expression& expression) {
    std::vector<Diagnostic>& told = analysis_.diagnostics.all();
    const std::size_t before = told.size();
    const std::size_t errors = analysis_.errors;
    const catalog::ExpressionPtr lowered = lower(analysis_, scope_, expression).expression;
    told.resize(before);
    analysis_.errors = errors;
    return lowered->constant() != nullptr && lowered->constant()->is_missing() ? std::string() : lowered->text();
  }

  Analysis& analysis_;
  Scope& scope_;
  Claims& to_;
};

/// A value to try: one that is near, or just below or above it.
struct Trial {
  Value near;
  int side = 0;
};

/// Whether the trial fulfils the claim, whose other side is `other`.
bool holds(const Claim& claim, const Trial& trial, const Value& other) {
  const auto decided = [&](bool comparison) { return comparison != claim.is_false; };
  if (other.is_missing()) return decided(trial.near.is_absent());
  if (trial.side != 0) {
    if (claim.op == BinaryOperator::in || claim.op == BinaryOperator::equal) return decided(false);
    if (claim.op == BinaryOperator::not_equal) return decided(true);
    const std::partial_ordering order = data::order(trial.near, other);
    if (order != std::partial_ordering::unordered) {
      const bool is_less = order < 0 || (order == 0 && trial.side < 0);
      return decided(is_less == (claim.op == BinaryOperator::less || claim.op == BinaryOperator::less_equal));
    }
  }
  const Value comparison = expr::apply(claim.op, trial.near, other);
  return comparison.kind() == data::Kind::boolean && decided(comparison.as_boolean());
}

void add_trials(const Value& constant, std::vector<Trial>& to) {
  to.push_back({.near = constant});
  if (data::order(constant, constant) != 0) return;
  to.push_back({.near = constant, .side = -1});
  to.push_back({.near = constant, .side = 1});
}

/// Values of every kind that matters apart from the constants: how another value compares is known when it is one of these.
std::array<Value, 3> samples() {
  return {Value::integer(0), Value::real(std::numeric_limits<double>::quiet_NaN()), Value::null()};
}

/// Whether some value fulfils all claims about one pair of values, but not `except`, if that is given.
bool can_hold(const std::vector<const Claim*>& claims, const Claim* except = nullptr) {
  const auto fits = [&](const Trial& trial, const Value* other) {
    const auto holds_here = [&](const Claim* claim) {
      return holds(*claim, trial, other == nullptr ? claim->constant : *other);
    };
    return std::ranges::all_of(claims, holds_here) && (except == nullptr || !holds_here(except));
  };
  const Claim& first = *claims.front();
  std::vector<Trial> trials{{.near = Value()}};
  for (const Value& each : samples()) trials.push_back({.near = each});
  if (first.other.empty()) {
    const auto add_constant = [&](const Claim* claim) {
      if (claim->op != BinaryOperator::in) {
        add_trials(claim->constant, trials);
      } else {
        for (const Value& element : claim->constant.as_array()) add_trials(element, trials);
      }
    };
    std::ranges::for_each(claims, add_constant);
    if (except != nullptr) add_constant(except);
    return std::ranges::any_of(trials, [&](const Trial& trial) { return fits(trial, nullptr); });
  }
  return std::ranges::any_of(samples(), [&](const Value& other) {
    if (first.subject == first.other) return fits({.near = other}, &other);
    std::vector<Trial> around = trials;
    add_trials(other, around);
    return std::ranges::any_of(around, [&](const Trial& trial) { return fits(trial, &other); });
  });
}

bool is_about_same(const Claim& a, const Claim& b) { return a.subject == b.subject && a.other == b.other; }

}  // namespace

void add_claims(Analysis& analysis, Scope& scope, const vpl::Expression& condition, Claims& to) {
  ClaimReader(analysis, scope, to).read(condition, false, condition.at);
}

Contradiction contradiction(const Claims& claims) {
  for (std::size_t i = 0; i < claims.all.size(); ++i) {
    const Claim& last = claims.all[i];
    std::vector<const Claim*> together{&last};
    for (std::size_t before = 0; before < i && together.size() < claims_max; ++before) {
      if (is_about_same(claims.all[before], last)) together.push_back(&claims.all[before]);
    }
    if (can_hold(together)) continue;
    // Those that it does not take are left out.
    for (std::size_t each = together.size(); --each > 0;) {
      std::vector<const Claim*> others = together;
      others.erase(others.begin() + static_cast<std::ptrdiff_t>(each));
      if (!can_hold(others)) together = std::move(others);
    }
    return {.claim = &last, .beside = {together.begin() + 1, together.end()}};
  }
  return {};
}

bool follows(const Claims& conclusion, const Claims& claims) {
  return conclusion.is_complete && std::ranges::all_of(conclusion.all, [&](const Claim& each) {
           std::vector<const Claim*> about_same;
           for (const Claim& claim : claims.all) {
             if (is_about_same(claim, each) && about_same.size() < claims_max) about_same.push_back(&claim);
           }
           return !about_same.empty() && !can_hold(about_same, &each);
         });
}

void lint_claims(Analysis& analysis, const Claims& claims, std::string_view consequence) {
  const Contradiction found = contradiction(claims);
  if (found.claim == nullptr) return;
  const Claim& claim = *found.claim;
  if (found.beside.empty()) {
    // `x > null` has no value, which says more.
    const auto says_more = [&](const Diagnostic& each) {
      return each.code == code::never_has_value && each.at == claim.at;
    };
    if (std::ranges::any_of(analysis.diagnostics.all(), says_more)) return;
    analysis
        .warning(code::condition_never_holds, claim.at, fmt::format("this condition is always false: {}", consequence))
        .help = "correct the condition; no value satisfies it";
    return;
  }
  const std::string values = claim.other.empty() ? fmt::format("`{}`", claim.subject)
                                                 : fmt::format("`{}` and `{}`", claim.subject, claim.other);
  Diagnostic& warning =
      analysis.warning(code::condition_never_holds, claim.at,
                       fmt::format("this condition contradicts an earlier condition on {}: {}", values, consequence));
  for (const Claim* each : found.beside) warning.labels.push_back({.at = each->at, .message = "conflicting condition"});
  warning.help = "if the conditions are alternatives, combine them with `or`";
}

}  // namespace varpulis::sema
