#include "expr/node.h"

#include <algorithm>
#include <numeric>

#include "base/assert.h"
#include "data/column_builder.h"
#include "expr/batch_budget.h"
#include "expr/code_writer.h"
#include "expr/row_pure.h"

namespace varpulis::expr {

const data::ColumnPtr& Scope::column(std::size_t batch_column) const {
  if (rows.selection.is_all()) return rows.batch->columns[batch_column];
  for (const auto& [index, column] : gathered_) {
    if (index == batch_column) return column;
  }
  gathered_.emplace_back(batch_column, gather(rows.batch->columns[batch_column], rows.selection));
  return gathered_.back().second;
}

data::Value Scope::global(std::optional<std::size_t> slot) const {
  if (!slot || context.globals == nullptr || *slot >= context.globals->entries.size()) return {};
  return context.globals->entries[*slot].value;
}

NarrowedScope::NarrowedScope(const Scope& from, const data::Bitmap& keep)
    : origin_(keep.count()),
      rows_(from.rows.where(keep)),
      scope_(rows_, from.context, origin_.data(), from.locals() != nullptr ? &locals_ : nullptr) {
  if (from.locals() != nullptr) {
    const data::Selection kept = data::Selection::all(keep.rows()).where(keep);
    for (const Datum& local : *from.locals()) {
      locals_.push_back(local.is_constant() ? local : Datum(gather(local.column_pointer(), kept)));
    }
  }
  std::uint32_t* to = origin_.data();
  keep.for_each([&](std::size_t i) { *to++ = from.origin(i); });
}

namespace {

template <typename Entry>
std::size_t count_of_effects(const std::vector<Entry>* entries) {
  return entries != nullptr ? entries->size() : 0;
}

template <typename Entry>
void discard_effects(std::vector<Entry>* entries, std::size_t kept) {
  if (entries != nullptr) entries->erase(entries->begin() + static_cast<std::ptrdiff_t>(kept), entries->end());
}

/// Null: the values of these rows exceed the BatchBudget, and the evaluation has left no effects.
data::ColumnPtr run_within_budget(const Node& node, const Scope& scope) {
  catalog::EvaluationContext& context = scope.context;
  const std::size_t emitted = count_of_effects(context.emitted), exhausted = count_of_effects(context.exhausted),
                    suspects = count_of_effects(context.suspects);
  const BatchBudget budget(scope.size());
  const Datum result = node.run(scope);
  if (!BatchBudget::is_exhausted()) return result.materialize(scope.size());
  discard_effects(context.emitted, emitted);
  discard_effects(context.exhausted, exhausted);
  discard_effects(context.suspects, suspects);
  return nullptr;
}

/// Frees the intermediate values of each slice of the rows before it evaluates the next.
data::ColumnPtr run_in_slices(const Node& node, const data::Rows& rows, catalog::EvaluationContext& context) {
  std::vector<std::uint32_t> origins(rows.size());
  std::iota(origins.begin(), origins.end(), 0U);
  const auto smaller = [](std::size_t count) { return std::max<std::size_t>(count / 8, 1); };
  data::ColumnBuilder builder;
  for (std::size_t begin = 0, step = smaller(rows.size()); begin < rows.size();) {
    const std::size_t count = std::min(step, rows.size() - begin);
    const data::Rows slice = rows.slice(begin, count);
    if (const data::ColumnPtr part = run_within_budget(node, Scope(slice, context, &origins[begin]))) {
      builder.append(begin, part, 0, count);
      begin += count;
    } else {
      step = smaller(count);
    }
  }
  return builder.finish(rows.size());
}

}  // namespace

data::ColumnPtr Node::evaluate(const data::Rows& rows, catalog::EvaluationContext& context) const {
  const std::size_t emitted = context.emitted ? context.emitted->size() : 0;
  const std::size_t exhausted = context.exhausted ? context.exhausted->size() : 0;
  data::ColumnPtr result = run_within_budget(*this, Scope(rows, context));
  if (result == nullptr) result = run_in_slices(*this, rows, context);
  // Columns are evaluated operand by operand; what rows left behind goes in the order of the rows, as if they had come one by one.
  if (context.emitted && context.emitted->size() > emitted + 1) {
    std::stable_sort(context.emitted->begin() + static_cast<std::ptrdiff_t>(emitted), context.emitted->end(),
                     [](const auto& a, const auto& b) { return a.row < b.row; });
  }
  if (context.exhausted && context.exhausted->size() > exhausted + 1) {
    std::stable_sort(context.exhausted->begin() + static_cast<std::ptrdiff_t>(exhausted), context.exhausted->end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
  }
  return result;
}

catalog::NoValue Node::explain(const data::Rows& rows, std::size_t i, catalog::EvaluationContext& context) const {
  catalog::EvaluationContext quiet = context.quiet();
  const data::Rows row = rows.slice(i, 1);
  return why(Scope(row, quiet));
}

data::Bitmap Node::lacking_fields(const data::Rows& rows, const data::Bitmap& missing,
                                  catalog::EvaluationContext& context) const {
  catalog::EvaluationContext quiet = context.quiet();
  const BatchBudget budget(rows.size());
  data::Bitmap result = lacking(Scope(rows, quiet), missing);
  if (BatchBudget::is_exhausted()) result.assign(rows.size(), false);
  return result;
}

data::Bitmap Node::lacking(const Scope& scope, const data::Bitmap&) const { return data::Bitmap(scope.size(), false); }

data::Bitmap lacking_field(const Scope& scope, const data::Bitmap& missing) {
  return scope.context.sought == catalog::NoValueCause::missing_field ? missing : data::Bitmap(scope.size(), false);
}

std::string Node::text() const {
  std::string out;
  write(out);
  return out;
}

Operand Node::operand(CodeWriter& to) const {
  const Register result = to.temporary();
  compile(to, result);
  return result;
}

std::vector<std::size_t> Node::jump_unless_true(CodeWriter& to) const {
  const CodeWriter::Temporaries temporaries(to);
  const Operand condition = operand(to);
  return {to.append({.opcode = Opcode::jump_unless_true, .a = condition})};
}

namespace {

/// Plans also contain wrappers from other libraries.
const Node* node_or_null(const catalog::BoundExpression* expression) { return dynamic_cast<const Node*>(expression); }

}  // namespace

Structure structure_of(const ExpressionPtr& expression) {
  const Node* const node = node_or_null(expression.get());
  return node == nullptr ? Structure() : node->structure();
}

bool is_row_pure(const catalog::BoundExpression& expression, const catalog::Globals& globals) {
  const Node* const node = node_or_null(&expression);
  if (node == nullptr || node->effort() == Effort::observable) return false;
  // The bytecode lists everything that the expression reads, including the bodies of lambdas.
  const Code code = compile_expression(*node);
  const auto varies = [&](const FieldReference& name) {
    if (!name.global) return name.is_time();
    return *name.global >= globals.entries.size() || globals.entries[*name.global].is_mutable;
  };
  const auto may_be_time = [](const QualifiedReference& path) {
    return path.name == "timestamp" || path.alias == "timestamp";
  };
  return code.times.empty() && code.user_calls.empty() && std::ranges::none_of(code.fields, varies) &&
         std::ranges::none_of(code.qualified, may_be_time) &&
         std::ranges::all_of(code.tables, [](const TableSite& site) { return site.file != nullptr; }) &&
         std::ranges::all_of(code.calls, [](const CallSite& site) { return site.function->pure; });
}

void write_operand(std::string& out, const ExpressionPtr& expression, int precedence) {
  const Node& node = as_node(expression);
  const bool parenthesize = node.precedence() < precedence;
  if (parenthesize) out += '(';
  node.write(out);
  if (parenthesize) out += ')';
}

Effort effort_of(std::initializer_list<const ExpressionPtr*> expressions) {
  Effort effort = Effort::cheap;
  for (const ExpressionPtr* expression : expressions) {
    if (*expression) effort = std::max(effort, as_node(*expression).effort());
  }
  return effort;
}

Effort effort_of(const std::vector<ExpressionPtr>& expressions) {
  Effort effort = Effort::cheap;
  for (const ExpressionPtr& expression : expressions) effort = std::max(effort, as_node(expression).effort());
  return effort;
}

std::optional<catalog::NoValue> why_of_operands(const Scope& scope,
                                                std::initializer_list<const ExpressionPtr*> operands) {
  for (const ExpressionPtr* operand : operands) {
    if (*operand && value_of(*operand, scope).is_missing()) return as_node(*operand).why(scope);
  }
  return std::nullopt;
}

data::Bitmap lacking_in_operands(const Scope& scope, data::Bitmap missing,
                                 std::initializer_list<const ExpressionPtr*> operands) {
  data::Bitmap result(scope.size(), false);
  if (effort_of(operands) == Effort::observable) return result;
  for (const ExpressionPtr* operand : operands) {
    if (*operand == nullptr) continue;
    const Datum datum = as_node(*operand).run(scope);
    data::Bitmap without(scope.size(), datum.is_constant() && datum.constant().is_missing());
    if (!datum.is_constant() && !datum.column().all_present()) {
      without = datum.column().present;
      without.invert();
    }
    without &= missing;
    if (!without.any()) continue;
    result |= as_node(*operand).lacking(scope, without);
    missing.subtract(without);
  }
  return result;
}

data::Value value_of(const ExpressionPtr& expression, const Scope& scope) {
  return as_node(expression).run(scope).value(0);
}

namespace {

/// A constant that is written as its expression, because messages and plans would otherwise quote megabytes.
class FoldedLongText final : public Node {
 public:
  static constexpr std::size_t bytes_min = 256U << 10U;

  FoldedLongText(data::Value value, const Node& expression)
      : value_(literal(std::move(value))), text_(expression.text()), precedence_(expression.precedence()) {}

  const data::Value* constant() const override { return value_->constant(); }
  Datum run(const Scope& scope) const override { return as_node(value_).run(scope); }
  catalog::NoValue why(const Scope& scope) const override { return as_node(value_).why(scope); }
  void compile(CodeWriter& to, Register into) const override { as_node(value_).compile(to, into); }
  Effort effort() const override { return Effort::cheap; }
  void collect_fields(catalog::FieldUse&) const override {}
  int precedence() const override { return precedence_; }
  void write(std::string& out) const override { out += text_; }

 private:
  ExpressionPtr value_;
  std::string text_;
  int precedence_;
};

}  // namespace

ExpressionPtr fold(ExpressionPtr expression, bool constant) {
  if (!constant) return expression;
  data::Rows row;
  row.batch = std::make_shared<data::Batch>(data::Batch{.schema = std::make_shared<data::Schema>(), .rows = 1});
  row.keys = std::make_shared<data::Keys>();
  row.selection = data::Selection::all(1);
  row.type = std::make_shared<const std::string>();
  catalog::EvaluationContext context;
  data::Value value = value_of(expression, Scope(row, context));
  if (value.kind() == data::Kind::text && value.as_text().size() > FoldedLongText::bytes_min)
    return std::make_shared<FoldedLongText>(std::move(value), as_node(expression));
  // What has no value stays as it is, so that explain() can say why.
  return value.is_missing() ? expression : literal(std::move(value));
}

}  // namespace varpulis::expr
