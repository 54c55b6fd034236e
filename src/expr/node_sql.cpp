// SQL's operations have no effects, so columns evaluate all operands. An error counts only if it reaches the result.
#include "data/compare.h"
#include "expr/by_row.h"
#include "expr/code_writer.h"
#include "expr/kernel_select.h"
#include "expr/kernel_sql.h"
#include "expr/node.h"
#include "expr/operator_text.h"
#include "expr/sql_remarks.h"
#include "expr/sql_structure.h"
#include "expr/suspects.h"

namespace varpulis::expr {
namespace {

using data::Value;

Datum null_where_missing(const Datum& datum) {
  if (!datum.is_constant()) return null_for_missing(datum.column_pointer());
  return datum.constant().is_missing() ? Value::null() : datum;
}

std::shared_ptr<const ConstantSet> set_of_one_type(const Value* items) {
  if (items == nullptr || items->kind() != data::Kind::array) return nullptr;
  const auto is_like_first = [&](const Value& item) {
    return item.as_amount() == nullptr && data::order(item, items->as_array()[0]) != std::partial_ordering::unordered;
  };
  return std::ranges::all_of(items->as_array(), is_like_first) ? std::make_shared<const ConstantSet>(items->as_array())
                                                               : nullptr;
}

class SqlBase : public Node {
 public:
  [[nodiscard]] virtual Structure as_call() const = 0;
};

class SqlNode final : public SqlBase {
 public:
  SqlNode(SqlSite site, std::vector<ExpressionPtr> operands)
      : site_(std::move(site)),
        operands_(std::move(operands)),
        effort_(std::max(Effort::costly, effort_of(operands_))),
        marks_first_row_(site_.watch > SqlSite::Watch::order || std::ranges::any_of(operands_, marks_first_row)) {}

  Datum run(const Scope& scope) const override {
    const std::vector<Datum> operands = run_operands(scope);
    Datum result = compute(operands, scope.size());
    suspect_sql_rows(scope, site_, operands, result);
    return result;
  }
  catalog::NoValue why(const Scope& scope) const override {
    const std::unique_ptr<catalog::RowEvaluation> machine = row_evaluation();
    machine->begin(scope.rows, scope.context);
    return machine->explain(0, {});
  }
  void compile(CodeWriter& to, Register into) const override {
    const CodeWriter::Temporaries temporaries(to);
    const Register first = to.temporary(site_.operands);
    const bool is_and = site_.operation.op == BinaryOperator::logical_and;
    std::vector<std::size_t> decided;
    for (Register k = 0; k < site_.operands; ++k) {
      as_node(operands_[k]).compile(to, first + k);
      // The audit of a row that stands for its whole batch has to reach every operand, as columns do.
      if (k + 1 < site_.operands && !marks_first_row_ && (is_and || site_.operation.op == BinaryOperator::logical_or))
        decided.push_back(to.append({.opcode = is_and ? Opcode::jump_if_false : Opcode::jump_if_true, .a = first + k}));
    }
    to.land(decided);  // the operation ignores the registers after the operand that decides
    to.append({.opcode = Opcode::sql, .a = into, .b = to.sql(site_), .c = first});
  }
  Effort effort() const override { return effort_; }
  void collect_fields(catalog::FieldUse& use) const override {
    for (const ExpressionPtr& operand : operands_) operand->collect_fields(use);
  }
  int precedence() const override {
    if (site_.operation.notation == Notation::invisible) return as_node(operands_[0]).precedence();
    return site_.operation.notation == Notation::call ? tightest : binary_precedence(site_.operation.op);
  }
  void write(std::string& out) const override {
    const std::string_view word = site_.operation.name;
    const Notation notation = site_.operation.notation;
    const bool is_call = notation == Notation::call;
    if (is_call || notation == Notation::prefix) out.append(word) += is_call ? '(' : ' ';
    for (std::size_t k = 0; k < operands_.size(); ++k) {
      if (k > 0) out += is_call ? ", " : fmt::format(" {} ", word);
      write_operand(out, operands_[k], is_call || notation == Notation::invisible ? 0 : precedence() + 1);
    }
    if (is_call) out += ')';
    if (notation == Notation::postfix) (out += ' ').append(word);
  }

  [[nodiscard]] Structure as_call() const override {
    if (site_.operation.notation == Notation::invisible) return sql_structure_of(operands_[0]);
    return {.form = Structure::Form::call, .name = std::string(site_.operation.name), .operands = operands_};
  }

 private:
  using Notation = SqlOperation::Notation;

  static bool marks_first_row(const ExpressionPtr& operand) {
    const auto* const node = dynamic_cast<const SqlNode*>(operand.get());
    return node != nullptr && node->marks_first_row_;
  }

  [[nodiscard]] Datum compute(const std::vector<Datum>& operands, std::size_t rows) const {
    std::vector<Value> values(operands.size());
    const auto of_row = [&](std::size_t row) {
      for (std::size_t k = 0; k < operands.size(); ++k) values[k] = operands[k].value(row);
      return site_.apply(values);
    };
    if (std::ranges::all_of(operands, &Datum::is_constant)) return of_row(0);
    const SqlOperation& operation = site_.operation;
    const auto result = operation.kernel != nullptr ? operation.kernel(site_, operands, rows) : std::nullopt;
    if (!result) return by_row(rows, of_row);
    return operation.is_strict ? sql_kernel::with_nulls(*result, operands, rows) : *result;
  }

  [[nodiscard]] std::vector<Datum> run_operands(const Scope& scope) const {
    std::vector<Datum> results;
    results.reserve(operands_.size());
    for (const ExpressionPtr& operand : operands_) results.push_back(as_node(operand).run(scope));
    for (const std::uint32_t leaf : site_.leaves) results[leaf] = null_where_missing(results[leaf]);
    return results;
  }

  SqlSite site_;
  std::vector<ExpressionPtr> operands_;
  Effort effort_;
  bool marks_first_row_;  // it or an operand does; see catalog/sql_remarks.h
};

bool is_sql_leaf(const ExpressionPtr& operand) {
  return dynamic_cast<const SqlNode*>(operand.get()) == nullptr && !structure_of(operand).read_as_time;
}

class SqlResult final : public SqlBase {
 public:
  explicit SqlResult(ExpressionPtr value) : value_(std::move(value)) {}

  Datum run(const Scope& scope) const override {
    const Datum value = as_node(value_).run(scope);
    suspect_hidden_errors(scope, value_, value);
    return null_where_missing(value);
  }
  catalog::NoValue why(const Scope& scope) const override { return as_node(value_).why(scope); }
  void compile(CodeWriter& to, Register into) const override {
    as_node(value_).compile(to, into);
    to.append({.opcode = Opcode::sql_result, .a = into});
  }
  Effort effort() const override { return effort_of({&value_}); }
  void collect_fields(catalog::FieldUse& use) const override { value_->collect_fields(use); }
  int precedence() const override { return as_node(value_).precedence(); }
  void write(std::string& out) const override { as_node(value_).write(out); }
  [[nodiscard]] Structure as_call() const override { return sql_structure_of(value_); }

 private:
  ExpressionPtr value_;
};

}  // namespace

Structure sql_structure_of(const ExpressionPtr& expression) {
  const auto* const node = dynamic_cast<const SqlBase*>(expression.get());
  return node != nullptr ? node->as_call() : Structure();
}

ExpressionPtr sql_operation(const SqlOperation& operation, std::vector<ExpressionPtr> operands,
                            const catalog::FunctionDescriptor* function) {
  SqlSite site{.operation = operation, .function = function, .operands = static_cast<std::uint32_t>(operands.size())};
  std::vector<const Value*> constants;
  for (std::uint32_t k = 0; k < site.operands; ++k) {
    constants.push_back(operands[k]->constant());
    if (is_sql_leaf(operands[k])) site.leaves.push_back(k);
  }
  if (function != nullptr && function->prepare != nullptr) site.prepared = function->prepare(constants);
  if (operation.op == BinaryOperator::in) site.set = set_of_one_type(constants[1]);
  watch_sql_site(site, operands);
  return fold(std::make_shared<SqlNode>(std::move(site), std::move(operands)),
              std::ranges::count(constants, nullptr) == 0);
}

ExpressionPtr sql_result(ExpressionPtr value) {
  if (dynamic_cast<const SqlResult*>(value.get()) != nullptr) return value;
  const bool is_constant = value->constant() != nullptr;
  return fold(std::make_shared<SqlResult>(std::move(value)), is_constant);
}

}  // namespace varpulis::expr
