#pragma once
// Finds the input values that meet in one key, for every operator that groups or correlates rows (catalog/key_use.h).
#include "catalog/key_use.h"
#include "plan/field_checks.h"

namespace varpulis::plan {

class KeyChecks {
 public:
  /// All arguments outlive this.
  KeyChecks(const Plan& plan, const FieldOrigins& origins, FieldChecks& into)
      : plan_(plan), origins_(origins), into_(into) {}

  /// The keys and lookups of an operator, and of those inside it. Call it in stage order.
  void add_operator(const catalog::BoundOperator& op, const RowsAt& rows);
  /// The lookups of a condition or an aggregate's argument.
  void add_lookups(const catalog::ExpressionPtr& expression, const RowsAt& rows);
  /// Values that must be equal for events to meet. A single one is the key of a group.
  void add_link(const Stage& stage, std::vector<KeyTrace> sides);
  /// A stage that tests the type of a value expects several types, and so do the stages after it.
  void note_type_test(const catalog::ExpressionPtr& value, const RowsAt& rows);

 private:
  void add_lookup(const catalog::TableRead& read, const RowsAt& rows);
  void add_partition(const catalog::PatternDescription& pattern, const Stage& stage, bool is_inherited);
  void add_join(const catalog::KeyUse& join, const Stage& stage);
  void add_part(const Stage& stage, std::span<const KeyTrace> sides);
  [[nodiscard]] bool is_tested(const Stage& stage, const KeySource& source) const;

  const Plan& plan_;
  const FieldOrigins& origins_;
  FieldChecks& into_;
  std::set<std::pair<std::uint32_t, std::string>> tested_;  // stage rank, and type and path
  std::set<std::pair<std::uint32_t, std::string>> topics_;  // likewise, of the checks so far
};

}  // namespace varpulis::plan
