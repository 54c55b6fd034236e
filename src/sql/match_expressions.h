#pragma once
// Translates the expressions of MATCH_RECOGNIZE to the row expressions, readings and formulas of its clause.
#include <map>

#include "rowpattern/clause.h"
#include "sql/match_syntax.h"
#include "sql/scalar.h"

namespace varpulis::sql {

/// Pattern variables and subsets, by canonical name.
using VariableNames = std::map<std::string, rowpattern::Variables>;

class MatchExpressions final : private Resolver {
 public:
  struct Added {
    std::uint32_t index = 0;
    Type type = Type::unknown;
  };

  /// `match` has an ORDER BY, and outlives the types of the results. All arguments outlive this object.
  MatchExpressions(rowpattern::Clause& clause, const VariableNames& names, const MatchRecognize& match,
                   Resolver& columns, Diagnostics& diagnostics)
      : clause_(clause), names_(names), match_(match), columns_(columns), diagnostics_(diagnostics) {}

  Added add_row_expression(const Expression& expression, Type wanted = Type::unknown);
  /// A formula for the value of a row expression at the start row.
  std::uint32_t add_start_value(std::uint32_t expression, const Expression& written);
  Added add_measure(const Expression& expression);
  void define(std::size_t variable, const Expression& condition);
  /// The expressions, by index.
  [[nodiscard]] std::vector<vpl::Argument> take_arguments() { return std::move(arguments_); }

 private:
  using Reading = rowpattern::Reading;

  std::optional<Term> resolve(const Expression& expression, Type wanted) override;
  Term navigate(const Expression& call, Type wanted);
  const Expression* read_navigation(const Expression& call, Reading& reading);
  Term aggregate(const Expression& call, Type wanted);
  Term match_function(const Expression& call);
  Term read_row(Reading reading, const Expression& value, const Expression& source, Type wanted);
  std::optional<Term> hoist_arithmetic(const Expression& operation, Type wanted);
  [[nodiscard]] Reading position_of(const Expression& expression);
  [[nodiscard]] std::string navigation_text(const Reading& reading, std::string value) const;
  [[nodiscard]] std::optional<rowpattern::Comparison> comparison_of(const Expression& condition) const;

  [[nodiscard]] rowpattern::Variables variables_of(const Expression& expression);
  [[nodiscard]] std::optional<rowpattern::Variables> qualifier_of(const Expression& column) const;
  void remove_qualifiers(Expression& expression) const;
  [[nodiscard]] bool reads_only_current_row(const Expression& expression) const;

  std::uint32_t add(vpl::Expression value, bool is_formula);
  Term add_reading(Reading reading, const Expression& source, Type type);
  Term reject(const Expression& expression, std::string message, std::string hint);

  rowpattern::Clause& clause_;
  const VariableNames& names_;
  const MatchRecognize& match_;
  Resolver& columns_;
  Diagnostics& diagnostics_;
  std::vector<vpl::Argument> arguments_;
  std::map<std::string, Added> row_expressions_;
  std::map<std::string, std::uint32_t> reading_named_;
  std::map<const Expression*, std::uint32_t> reading_of_;  // the subexpressions that are just one reading
  rowpattern::Variables defined_ = 0;                      // 0: in MEASURES
  std::optional<Reading> enclosing_;  // inside a navigation or an aggregate: the row that columns refer to
};

}  // namespace varpulis::sql
