#pragma once
#include <memory>
#include <vector>

#include "catalog/evaluation.h"

namespace varpulis::ops {

/// Evaluates an expression for values that are in no batch: captured ones, and fields that are set one by one. It has
/// no effects. The expression must not read the event time.
class DetachedEvaluation {
 public:
  /// `expression` outlives this. `type`: of the row that it sees.
  explicit DetachedEvaluation(const catalog::BoundExpression& expression, std::vector<std::string> fields = {},
                              std::string type = {});
  DetachedEvaluation(const DetachedEvaluation&) = delete;
  DetachedEvaluation& operator=(const DetachedEvaluation&) = delete;

  /// Before each batch: takes the variables, the limits and the time formats of the context.
  void begin(const catalog::EvaluationContext& context);
  /// Evaluates with these variables until then.
  void begin(const catalog::Globals& globals);
  [[nodiscard]] const data::Schema& fields() const { return *row_.batch->schema; }
  void set(std::size_t field, data::Value value);
  [[nodiscard]] data::Value evaluate(std::span<const data::Value> captured = {}) {
    return code_->evaluate(0, captured);
  }

  /// For explanations and remarks; the row is number 0.
  [[nodiscard]] catalog::RowEvaluation& code() { return *code_; }
  void collect_suspects(std::vector<catalog::Suspect>* to) { context_.suspects = to; }

 private:
  std::vector<std::shared_ptr<data::Column>> columns_;  // of `row_`, which no one else sees
  data::Rows row_;
  data::Epoch epoch_;
  catalog::EvaluationContext context_;
  std::unique_ptr<catalog::RowEvaluation> code_;
};

}  // namespace varpulis::ops
