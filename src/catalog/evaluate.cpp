#include "catalog/evaluate.h"

#include <algorithm>

#include "catalog/field_hint.h"
#include "catalog/precomputed.h"
#include "catalog/sql_remarks.h"

namespace varpulis::catalog {
namespace {

void report_suspects(const BoundExpression& expression, std::vector<Suspect>& suspects, const data::Rows& rows,
                     const EvaluationContext& context, Effects& effects) {
  std::ranges::sort(suspects);
  suspects.erase(std::unique(suspects.begin(), suspects.end()), suspects.end());
  for (const Remark& remark : expression.remarks(rows, suspects, context))
    report_remark(remark, rows, remark.row, effects);
}

/// Removes the rows in which a field that the expression reads is null.
void spare_nulls(const BoundExpression& expression, const data::Rows& rows, data::Bitmap& candidates) {
  FieldUse use;
  expression.collect_fields(use);
  data::Bitmap with_null(rows.size(), false);
  for (const std::string& field : use.fields) {
    const data::Column* const column = rows.batch->find(field);
    if (column == nullptr || column->no_nulls()) continue;
    candidates.for_each([&](std::size_t i) {
      if (column->is_null(rows.row(i))) with_null.set(i);
    });
  }
  candidates.subtract(with_null);
}

/// The rows that have no value in `column`, without those that are sure to have looked up an absent key.
data::Bitmap unexpectedly_missing(const BoundExpression& expression, const data::Column& column, const data::Rows& rows,
                                  EvaluationContext quiet) {
  data::Bitmap missing = column.present;
  missing.invert();
  if (quiet.globals == nullptr || !quiet.globals->has_tables) return missing;
  quiet.sought = NoValueCause::absent_key;
  missing.subtract(expression.lacking_fields(rows, missing, quiet));
  return missing;
}

}  // namespace

void report_remark(const Remark& remark, const data::Rows& rows, std::size_t i, Effects& effects) {
  if (remark.kind == Remark::Kind::hidden_error) effects.count(Counter::type_error, remark.count);
  if (remark.kind == Remark::Kind::integer_division || remark.kind == Remark::Kind::float_division)
    effects.warn_of_both(rows, i, remark.topic, remark.kind == Remark::Kind::float_division ? 1 : 0, remark.message);
  else effects.warn_once(rows, i, remark.topic, remark.message);
}

void report_errors(const BoundExpression& expression, const data::Column& column, const data::Rows& rows,
                   const EvaluationContext& context, Effects& effects, std::string_view role, std::string_view shown) {
  if (column.all_present()) return;
  EvaluationContext quiet = context.quiet();
  data::Bitmap failed = unexpectedly_missing(expression, column, rows, quiet);
  failed.subtract(expression.lacking_fields(rows, failed, quiet));
  if (!failed.any()) return;
  spare_nulls(expression, rows, failed);
  std::optional<NoValueCause> warned;
  failed.for_each([&](std::size_t i) {
    const NoValue why = expression.explain(rows, i, quiet);
    if (!why.is_error()) return;
    effects.count(Counter::type_error);
    if (std::exchange(warned, why.cause) == why.cause) return;
    const std::string what = fmt::format("{} `{}`", role, shown.empty() ? expression.text() : std::string(shown));
    effects.warn_once(rows, i, fmt::format("{}: {}", what, name(why.cause)), no_value_warning(what, why, rows));
  });
}

data::ColumnPtr evaluate(const BoundExpression& expression, const data::Rows& rows, EvaluationContext& context, Effects& effects) {
  std::vector<std::pair<std::uint32_t, NoValueCause>> exhausted;
  auto* const outer = std::exchange(context.exhausted, &exhausted);
  std::vector<Suspect> suspects;
  auto* const outer_suspects = std::exchange(context.suspects, &suspects);
  const data::Precomputed::Entry* const stored = data::Precomputed::find(expression, rows);
  if (stored != nullptr) suspects = stored->suspects;
  data::ColumnPtr column = stored != nullptr ? stored->column : expression.evaluate(rows, context);
  context.exhausted = outer;
  context.suspects = outer_suspects;
  if (!suspects.empty()) report_suspects(expression, suspects, rows, context, effects);
  if (exhausted.empty()) return column;
  effects.count(Counter::function_exhausted, exhausted.size());
  for (const auto& [row, cause] : exhausted) {
    effects.failed(rows, row);
    effects.warn_once(rows, row, fmt::format("exhausted: {} {}", name(cause), expression.text()),
                      fmt::format("a function call in `{}` was stopped: {}", expression.text(), name(cause)));
  }
  return column;
}

void report_missing(const BoundExpression& expression, const data::Column& column, const data::Rows& rows, const EvaluationContext& context,
                    Effects& effects, Counter counter, std::string_view what) {
  if (column.all_present()) return;
  EvaluationContext quiet = context.quiet();  // an explanation must not emit or run out a second time
  const data::Bitmap absent = unexpectedly_missing(expression, column, rows, quiet);
  std::size_t missing = absent.count();
  if (missing == 0) return;
  // Rows that merely lack a field are told in bulk; of those only the first is explained one by one, for the warning.
  const data::Bitmap lacking = missing > 1 ? expression.lacking_fields(rows, absent, quiet) : data::Bitmap(rows.size(), false);
  std::uint64_t errors = 0;
  bool lacking_explained = false;
  std::optional<NoValueCause> warned;
  absent.for_each([&](std::size_t i) {
    if (lacking[i] && std::exchange(lacking_explained, true)) return;
    const NoValue why = expression.explain(rows, i, quiet);
    switch (why.cause) {
      case NoValueCause::missing_field: break;
      case NoValueCause::absent_key: --missing; return;
      case NoValueCause::fuel:
      case NoValueCause::recursion: return;  // evaluate() reported the call
      default:
        ++errors;
        effects.failed(rows, i);
    }
    if (why.cause == warned) return;
    warned = why.cause;
    effects.warn_once(rows, i, fmt::format("{}: {}", what, name(why.cause)), no_value_warning(what, why, rows));
  });
  if (missing > 0) effects.count(counter, missing);
  if (errors > 0) effects.count(Counter::type_error, errors);
}

namespace {

/// A condition whose values are not all bools: found row by row.
data::Bitmap only_true(const BoundExpression& condition, const data::Column& column, const data::Rows& rows, Effects& effects) {
  data::Bitmap result(rows.size(), false);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const data::Value value = column.value(i);
    if (value.kind() == data::Kind::boolean) {
      if (value.as_boolean()) result.set(i);
    } else if (!value.is_absent()) {
      const std::string_view kind = data::name(value.kind());
      effects.count(Counter::condition_without_value);
      effects.count(Counter::type_error);
      effects.failed(rows, i);
      effects.warn_once(rows, i, fmt::format("condition is {}: {}", kind, condition.text()),
                        non_boolean_warning(condition.text(), kind));
    }
  }
  return result;
}

}  // namespace

data::Bitmap evaluate_condition(const BoundExpression& condition, const data::Rows& rows, EvaluationContext& context, Effects& effects) {
  const data::ColumnPtr column = evaluate(condition, rows, context, effects);
  if (!column->all_present()) {
    report_missing(condition, *column, rows, context, effects, Counter::condition_without_value,
                   fmt::format("condition `{}`", condition.text()));
  }
  if (!column->no_nulls()) {
    const std::size_t nulls = column->nulls.count();
    if (nulls > 0) {
      effects.count(Counter::condition_without_value, nulls);
      std::size_t first = 0;
      while (!column->nulls[first]) ++first;
      effects.warn_once(rows, first, fmt::format("condition is null: {}", condition.text()),
                        fmt::format("condition `{}` is null for some events, which counts as false", condition.text()));
    }
  }
  if (column->kind == data::ColumnKind::boolean) return column->truth;
  return only_true(condition, *column, rows, effects);
}

}  // namespace varpulis::catalog
