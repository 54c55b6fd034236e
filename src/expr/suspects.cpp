#include "expr/suspects.h"

#include "catalog/numbers_as_text.h"

namespace varpulis::expr {
namespace {

bool may_spell_numbers(const Datum& operand) {
  if (operand.is_constant())
    return operand.constant().kind() == data::Kind::text && catalog::number_spelled_by(operand.constant().as_text());
  return operand.column().kind == data::ColumnKind::text || operand.column().kind == data::ColumnKind::dynamic;
}

/// Empty unless the row holds a string that is compared as text.
std::string_view compared_text(const Datum& operand, std::size_t row) {
  if (operand.is_constant()) return operand.constant().as_text();
  const data::Column& column = operand.column();
  if (column.is_absent(row)) return {};
  if (column.kind == data::ColumnKind::text) return column.texts[row].view();
  return column.values[row].kind() == data::Kind::text ? column.values[row].as_text() : std::string_view();
}

}  // namespace

void suspect_hidden_errors(const Scope& scope, const ExpressionPtr& part, const Datum& value) {
  if (scope.context.suspects == nullptr) return;
  if (value.is_constant() ? !value.constant().is_missing() : value.column().all_present()) return;
  data::Bitmap failed(scope.size(), true);
  if (!value.is_constant()) failed.subtract(value.column().present);
  if (!failed.any()) return;
  if (as_node(part).effort() != Effort::observable) {
    catalog::EvaluationContext quiet = scope.context.quiet();
    failed.subtract(as_node(part).lacking(Scope(scope.rows, quiet, nullptr, scope.locals()), failed));
    if (quiet.globals != nullptr && quiet.globals->has_tables && failed.any()) {
      quiet.sought = catalog::NoValueCause::absent_key;
      failed.subtract(as_node(part).lacking(Scope(scope.rows, quiet, nullptr, scope.locals()), failed));
    }
  }
  failed.for_each([&](std::size_t i) { scope.suspect(i, catalog::Remark::Kind::hidden_error); });
}

void suspect_numbers_as_text(const Scope& scope, const Datum& left, const Datum& right) {
  if (scope.context.suspects == nullptr || !may_spell_numbers(left) || !may_spell_numbers(right)) return;
  for (std::size_t i = 0; i < scope.size(); ++i) {
    if (catalog::misorders_numbers(compared_text(left, i), compared_text(right, i)))
      scope.suspect(i, catalog::Remark::Kind::numbers_as_text);
  }
}

}  // namespace varpulis::expr
