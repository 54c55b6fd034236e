#pragma once
#include "catalog/catalog.h"
#include "vpl/ast.h"

namespace varpulis::coverage {

/// Goes through the parts of a syntax tree that say what becomes of events, in the order of the text. Each function
/// visits what is inside its part; who overrides one calls it to go on, and may change the tree.
class Walk {
 public:
  explicit Walk(const catalog::Catalog& catalog) : catalog_(catalog) {}
  Walk(const Walk&) = delete;
  Walk& operator=(const Walk&) = delete;
  virtual ~Walk() = default;

  virtual void visit_statement(vpl::Statement& statement);

 protected:
  virtual void visit_stream(vpl::StreamDeclaration& stream);
  virtual void visit_pattern(vpl::Pattern& pattern);
  virtual void visit_step(vpl::Step& step);
  virtual void visit_operator(vpl::Call& call);
  virtual void visit_argument(const vpl::Call& call, vpl::Argument& argument);
  /// An expression of which it matters whether it is true: a filter, or an operand of `and`, `or`, `not` and `if`.
  virtual void visit_condition(vpl::Expression& condition) { visit_expression(condition); }
  virtual void visit_expression(vpl::Expression& expression);

 private:
  void visit_source(vpl::Source& source);
  void visit_block(vpl::Block& block);
  void visit_control(vpl::Statement& statement);
  void visit_arguments(std::vector<vpl::Argument>& arguments);
  void visit_all(std::initializer_list<vpl::Expression*> parts);
  void visit_collection(vpl::Expression& expression);

  const catalog::Catalog& catalog_;
};

/// `==`, `<`, `in`, `is null` and their like.
[[nodiscard]] bool is_comparison(const vpl::Expression& expression);
/// `and`, `or`, `not`.
[[nodiscard]] bool is_logical(const vpl::Expression& expression);

}  // namespace varpulis::coverage
