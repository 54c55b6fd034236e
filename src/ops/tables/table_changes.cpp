#include "ops/tables/table_changes.h"

#include "catalog/discarded_effects.h"
#include "catalog/evaluate.h"
#include "catalog/field_hint.h"
#include "catalog/key_fields.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {
namespace {

data::Bitmap tombstones_among(const data::Rows& rows) {
  if (!rows.types) return data::Bitmap(rows.size(), rows.type->ends_with(catalog::tombstone_suffix));
  data::Bitmap found(rows.size(), false);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows.type_of(i).ends_with(catalog::tombstone_suffix)) found.set(i);
  }
  return found;
}

data::Bitmap captured_deletes_among(const data::Rows& rows) {
  data::Bitmap found(rows.size(), false);
  const data::Column* const operation = rows.batch->find("_op");
  for (std::size_t i = 0; operation != nullptr && i < rows.size(); ++i) {
    const data::Value value = operation->value(rows.row(i));
    // The spellings of Debezium and of postgres_cdc.
    if (value.kind() == data::Kind::text && (value.as_text() == "delete" || value.as_text() == "DELETE")) found.set(i);
  }
  return found;
}

}  // namespace

void TableChanges::read(const data::Rows& rows, const table::Table& table, catalog::OperatorContext& context) {
  tombstones_ = tombstones_among(rows);
  const data::Bitmap deletes = captured_deletes_among(rows);
  data::Bitmap upserts = deletes;
  upserts |= tombstones_;
  upserts.invert();
  upserts_ = {.results = row_wise_.run(rows, upserts, context)};
  // A delete may have only the primary key, so it must not be filtered, nor be reported for the fields that it lacks.
  catalog::DiscardedEffects discarded;
  catalog::OperatorContext quiet = catalog::with_effects(context, discarded);
  deletes_ = {.results = row_wise_.run(rows, deletes, quiet, false)};
  for (Part* part : {&upserts_, &deletes_}) {
    if (part->results.rows.empty()) continue;
    evaluate_key(*part, table, context);
    part->is_deleted = part == &upserts_ && plan_.delete_when ? evaluate_deletion(part->results.rows, context)
                                                              : data::Bitmap(part->key->rows, part == &deletes_);
  }
}

void TableChanges::evaluate_key(Part& part, const table::Table& table, catalog::OperatorContext& context) const {
  const data::Rows& rows = part.results.rows;
  const bool is_composite = !plan_.key->elements().empty();
  part.has_key = data::Bitmap(rows.size(), true);
  std::vector<data::ColumnPtr> columns;
  for (const catalog::ExpressionPtr& each : is_composite ? plan_.key->elements() : std::span(&plan_.key, 1)) {
    const data::Column& column = *columns.emplace_back(evaluate(*each, rows, context));
    if (column.complete()) continue;
    catalog::report_errors(*each, column, rows, context.evaluation, context.effects, "key");
    bool has_warned = false;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (!column.is_absent(i)) continue;
      part.has_key.reset(i);
      if (std::exchange(has_warned, true)) continue;
      const std::string text = each->text(), hint = catalog::field_hint(text, rows);
      context.effects.warn_once(
          rows, i, "table key " + text,
          fmt::format("the key `{}` is missing or null in a change; the table ignores such changes{}", text,
                      hint.empty() ? ". Hint: check the field name, or filter out these events with `.where`" : hint));
    }
  }
  if (!part.has_key.all())
    context.effects.count(catalog::Counter::change_without_key, rows.size() - part.has_key.count());
  part.key = is_composite ? catalog::composite_keys(columns, rows.size()) : columns.front();
  part.hashes = table.keys().hashes({&part.key, 1}, rows.size());
}

/// A condition without a value drops no row here, so it is reported but not counted.
data::Bitmap TableChanges::evaluate_deletion(const data::Rows& rows, catalog::OperatorContext& context) const {
  const catalog::BoundExpression& condition = *plan_.delete_when;
  const data::ColumnPtr column = evaluate(condition, rows, context);
  if (column->kind == data::ColumnKind::boolean && column->all_present()) return column->truth;
  catalog::report_errors(condition, *column, rows, context.evaluation, context.effects, "condition");
  data::Bitmap deleted(rows.size(), false);
  bool has_warned = false;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const data::Value value = column->value(i);
    if (value.is_true()) deleted.set(i);
    if (value.kind() == data::Kind::boolean || value.is_null() || std::exchange(has_warned, true)) continue;
    context.effects.warn_once(
        rows, i, "delete_when",
        fmt::format("`.delete_when({})` is neither true nor false for a change; such rows are stored. Hint: check the "
                    "field names, and give an optional field a default with `coalesce(field, default)`",
                    condition.text()));
  }
  return deleted;
}

TableChanges::Change TableChanges::of(std::size_t i) const {
  if (tombstones_[i]) return {.kind = Kind::tombstone};
  const Part& part = deletes_.results.of_input[i] == RowWiseChain::dropped ? upserts_ : deletes_;
  const std::uint32_t index = part.results.of_input[i];
  if (index == RowWiseChain::dropped || !part.has_key[index]) return {};
  return {.kind = part.is_deleted[index] ? Kind::remove : Kind::upsert,
          .rows = &part.results.rows,
          .index = index,
          .key = {&part.key, 1},
          .hash = part.hashes[index]};
}

}  // namespace varpulis::ops
