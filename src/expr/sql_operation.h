#pragma once
// Operations with the semantics of SQL. Their operands and results are null for NULL, and missing only after an error.
#include <span>

#include "expr/build.h"
#include "expr/constant_set.h"

namespace varpulis::expr {

struct SqlSite;
using SqlValues = std::span<const data::Value>;
using SqlData = std::span<const Datum>;

struct SqlOperation {
  enum class Notation : std::uint8_t { call, infix, prefix, postfix, invisible };
  std::string_view name;
  Notation notation = Notation::call;
  BinaryOperator op = BinaryOperator::equal;  // its counterpart in VPL, which also gives the precedence
  /// Sets `why`, if given, only where it knows more than that the operands are invalid.
  data::Value (*compute)(const SqlSite& site, SqlValues values, catalog::NoValue* why) = nullptr;
  /// Optional; none for unsuitable columns. That of a strict operation leaves rows with a null missing or boolean.
  std::optional<Datum> (*kernel)(const SqlSite& site, SqlData operands, std::size_t rows) = nullptr;
  bool is_strict = true;  // an operand that is missing or null is the result
  /// Instead of `compute`: the index of the operand that is the result, or none for an error.
  std::optional<std::size_t> (*choose)(SqlValues values) = nullptr;
};

/// One use of an operation.
struct SqlSite {
  enum class Watch : std::uint8_t { nothing, order, sort_key, division, decimal };  // see sql_remarks.h
  SqlOperation operation;
  const catalog::FunctionDescriptor* function = nullptr;
  std::shared_ptr<const void> prepared = nullptr;    // by the function
  std::shared_ptr<const ConstantSet> set = nullptr;  // of IN with constants of one type
  std::uint32_t operands = 0;
  std::vector<std::uint32_t> leaves = {};  // operands that are no SQL operations: where missing, they are NULL
  Watch watch = Watch::nothing;
  std::vector<ExpressionPtr> watched = {};  // the operands, for the text of a remark

  [[nodiscard]] data::Value apply(SqlValues values) const;
  /// Why apply() has no value. `reasons` are those of the missing operands, by position.
  [[nodiscard]] catalog::NoValue explain(SqlValues values, std::span<const catalog::NoValue> reasons) const;
};

/// Null if there is none.
[[nodiscard]] const SqlOperation* find_sql_operation(std::string_view name);
/// The strict operation that calls SqlSite::function.
[[nodiscard]] SqlOperation sql_function_call(std::string_view name);

[[nodiscard]] ExpressionPtr sql_operation(const SqlOperation& operation, std::vector<ExpressionPtr> operands,
                                          const catalog::FunctionDescriptor* function = nullptr);
/// Null where `value` is missing; an error becomes a catalog::Remark. Written like `value` alone.
[[nodiscard]] ExpressionPtr sql_result(ExpressionPtr value);

}  // namespace varpulis::expr
