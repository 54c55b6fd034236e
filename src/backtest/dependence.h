#pragma once
// Which parts of a program depend on which parameters. Judged by the names in its text: a part may be said to depend
// on a parameter that does not matter to it, never the other way round.
#include <map>
#include <set>
#include <string>
#include <vector>

#include "backtest/grid.h"
#include "catalog/catalog.h"
#include "plan/plan.h"
#include "vpl/tree_node.h"

namespace varpulis::backtest {

class Dependence {
 public:
  /// `program` and `catalog` outlive this.
  Dependence(const vpl::Program& program, const Grid& grid, const catalog::Catalog& catalog);

  /// Of a constant, a function or a pattern; none for other names.
  [[nodiscard]] Mask of_name(std::string_view name) const;
  [[nodiscard]] Mask of(const vpl::Expression& expression) const { return of(vpl::tree_node(expression)); }
  [[nodiscard]] Mask of(const vpl::Call& call) const;
  /// Of each operator by itself; the first entry, which is always there, includes the source and the settings.
  /// Calls of the name `except` are not looked at.
  [[nodiscard]] std::vector<Mask> of_operators(const plan::Stage& stage, std::string_view except = {}) const;
  /// Those that the time limit of a stage's pattern depends on, if it depends on no others and nothing else of the
  /// pattern on them; else none.
  [[nodiscard]] Mask of_time_limit_alone(const plan::Stage& stage) const;
  /// Whether the program calls a function whose value goes by the position of a row in the input.
  [[nodiscard]] bool reads_positions() const { return reads_positions_; }
  /// Of all calls of an operator in the program.
  [[nodiscard]] Mask of_calls(std::string_view name) const;

  /// Null for a stage that prepares the rows of another one.
  [[nodiscard]] const vpl::StreamDeclaration* declaration(const plan::Stage& stage) const;
  /// The call that an operator was made of; null: there is none.
  [[nodiscard]] const vpl::Call* call_of(const plan::Stage& stage, std::size_t op) const;

 private:
  [[nodiscard]] Mask of(const vpl::TreeNode& node) const;
  [[nodiscard]] bool is_builtin(const vpl::TreeNode& callee) const;
  [[nodiscard]] Mask inside_functions(const vpl::TreeNode& node) const;
  [[nodiscard]] std::size_t operator_of(const plan::Stage& stage, const vpl::Call& call) const;

  const catalog::Catalog& catalog_;
  std::map<std::string, Mask, std::less<>> names_;
  std::map<std::string, const vpl::Statement*, std::less<>> streams_;
  std::set<std::string> functions_;  // of the program
  bool reads_positions_;
};

/// The calls in the pipeline of a stream.
[[nodiscard]] std::vector<const vpl::Call*> calls_of(const vpl::StreamDeclaration& stream);

}  // namespace varpulis::backtest
