#pragma once
// Decomposes the conditions of many streams into parts that are computed once for all of them (docs/adr/0053).
#include <optional>
#include <span>

#include "plan/plan.h"
#include "regex/literal_search.h"

namespace varpulis::plan {

/// An input gets a prefilter if this many of its conditions search strings, or if they have this many patterns in
/// total. Below that, searching for each pattern is about as fast.
inline constexpr std::size_t prefiltered_conditions_min = 16, prefiltered_patterns_min = 64;

/// An expression without effects that is evaluated at most once per row.
struct SharedExpression {
  enum class Role : std::uint8_t {
    test,           // its truth value is needed
    remarks,        // rows for which it may cause a warning are never skipped
    search,         // its value is searched for literals
    folded_search,  // likewise, ignoring case; only ASCII values
  };
  catalog::ExpressionPtr expression;
  Role role = Role::test;
  std::size_t sets = 0;                                       // of literals
  std::optional<regex::LiteralSearch> search = std::nullopt;  // for the last two roles
};

/// A three-valued formula. Where it is true or false, so is the condition that it stands for.
struct PrefilterFormula {
  enum class Form : std::uint8_t {
    unknown,
    test,
    string_search,  // a literal of the set occurs; unknown unless the value is a string
    scalar_search,  // also searches the display form of other scalars, and is false without a value
    negation,
    conjunction,
    disjunction,
  };
  Form form = Form::unknown;
  std::uint32_t shared = 0, set = 0;  // indexes of the expression and of its set of literals
  std::vector<PrefilterFormula> operands = {};
};

struct PrefilteredCondition {
  catalog::ExpressionPtr condition;
  PrefilterFormula formula = {};  // only its false rows count: it may cover just the first operands of an `and`
  std::vector<std::uint32_t> remarking = {};  // shared expressions with Role::remarks
};

/// The conditions on one event type or stream.
struct PrefilterGroup {
  std::vector<SharedExpression> shared;
  std::vector<PrefilteredCondition> conditions;
};

/// Covers input filters, and the leading `.where` operators of streams with one input. Ignores plans without fast paths.
[[nodiscard]] std::vector<PrefilterGroup> prefilter_groups(std::span<const Plan* const> plans);

}  // namespace varpulis::plan
