#include "ops/rowpatterns/row_store.h"

#include <numeric>

#include "data/column_builder.h"
#include "data/compare.h"
#include "data/sql_value.h"
#include "data/state_size.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/row_snapshot.h"

namespace varpulis::ops::rowpatterns {

RowStore::RowStore(const Plan& plan)
    : plan_(plan),
      values_([](std::string_view) { return true; }, false),
      fixed_bytes_(static_cast<std::uint32_t>(sizeof(Row) + plan.stored.size() * sizeof(data::Value))) {
  // Every row has all fields, so the store numbers them in this order.
  std::vector<std::string> names(plan.stored.size());
  for (std::size_t field = 0; field < names.size(); ++field) names[field] = std::to_string(field);
  schema_ = std::make_shared<const data::Schema>(std::move(names));
  for (std::size_t i = 0; i < plan.clause.variables.size(); ++i) {
    if (!plan.clause.variables[i].filter) unfiltered_ |= rowpattern::only(i);
    if (plan.clause.variables[i].conditions.empty()) unconditional_ |= rowpattern::only(i);
  }
}

std::vector<data::ColumnPtr> RowStore::begin_batch(const data::Rows& rows, catalog::OperatorContext& context) {
  auto batch = std::make_shared<data::Batch>();
  batch->schema = schema_;
  batch->rows = static_cast<std::uint32_t>(rows.size());
  for (const catalog::ExpressionPtr& each : plan_.stored) batch->columns.push_back(evaluate(*each, rows, context));
  values_.begin(batch, data::Selection::all(rows.size()));
  batch_ = batch.get();
  kinds_.clear();
  for (const data::ColumnPtr& column : batch->columns) kinds_.push_back(data::KeptColumn::uniform_kind(*column));
  apply_filters(rows, context);
  if (plan_.keeps_events()) {
    std::vector<std::uint32_t> indices(rows.size());
    std::iota(indices.begin(), indices.end(), 0U);
    event_ids_.clear();
    events_.add(rows, indices, event_ids_);
  }
  if (context.evaluation.state_max != UINT64_MAX) measure_rows(*batch, rows);

  std::vector<data::ColumnPtr> keys;
  for (const std::uint32_t key : plan_.clause.partition_by) {
    const std::uint32_t field = plan_.field_of[key];
    keys.push_back(field != Plan::none ? batch->columns[field]
                                       : evaluate(*plan_.bound.expressions[key], rows, context));
  }
  if (keys.empty()) keys.push_back(data::repeat(data::Value::integer(0), rows.size()));
  return keys;
}

void RowStore::apply_filters(const data::Rows& rows, catalog::OperatorContext& context) {
  possible_.assign(rows.size(), unfiltered_);
  for (std::size_t variable = 0; variable < plan_.clause.variables.size(); ++variable) {
    const std::optional<std::uint32_t> filter = plan_.clause.variables[variable].filter;
    if (!filter) continue;
    evaluate_condition(*plan_.bound.expressions[*filter], rows, context).for_each([&](std::size_t i) {
      possible_[i] |= rowpattern::only(variable);
    });
  }
}

void RowStore::measure_rows(const data::Batch& values, const data::Rows& rows) {
  row_bytes_.resize(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    std::uint64_t bytes = sizeof(Row);
    for (const data::ColumnPtr& column : values.columns) bytes += data::state_size(column->value(i));
    const auto add_field = [&](std::size_t c) {
      bytes += data::state_size(rows.batch->columns[c]->value(rows.row(i)));
    };
    if (plan_.keeps_events()) rows.batch->for_each_field(rows.row(i), add_field);
    row_bytes_[i] = static_cast<std::uint32_t>(std::min<std::uint64_t>(bytes, UINT32_MAX));
  }
}

void RowStore::end_batch(std::span<Row* const> survivors) {
  std::vector<std::uint32_t> ids(survivors.size());
  std::ranges::transform(survivors, ids.begin(), &Row::values);
  values_.keep(ids);
  for (std::size_t i = 0; i < ids.size(); ++i) survivors[i]->values = ids[i];
  values_.end();
  events_.end();
}

std::uint16_t RowStore::link(std::uint32_t expression, const Row& row) const {
  const data::Value own = value(expression, row);
  const bool is_text = own.kind() == data::Kind::text && own.as_amount() == nullptr;
  if (!is_text && own.kind() != data::Kind::integer) return 0;
  constexpr std::uint64_t text_bit = 0x8000;
  return static_cast<std::uint16_t>((is_text ? text_bit : 0) | (data::hash(own) % (text_bit - 1) + 1));
}

data::ColumnPtr RowStore::gather(std::uint32_t expression, std::span<const std::uint32_t> ids) const {
  const std::uint32_t field = plan_.field_of[expression];
  if (std::ranges::find(ids, Plan::none) == ids.end()) return values_.gather(field, ids);
  data::ColumnBuilder column;
  for (std::size_t i = 0; i < ids.size(); ++i)
    column.value(i, ids[i] == Plan::none ? data::Value::null() : values_.value(field, ids[i]));
  return column.finish(ids.size());
}

void RowStore::sort(std::span<Row> rows) const {
  std::ranges::stable_sort(rows, [&](const Row& first, const Row& second) {
    for (const rowpattern::TieBreaker& key : plan_.clause.tie_breakers) {
      const data::Value a = value(key.expression, first), b = value(key.expression, second);
      if (a.is_null() != b.is_null()) return a.is_null() == key.has_nulls_first;
      std::partial_ordering order = data::sql_order(a, b);
      if (order == std::partial_ordering::unordered) order = a.kind() <=> b.kind();
      if (order != 0) return (order < 0) != key.is_descending;
    }
    return false;
  });
}

void RowStore::save(const Row& row, state::SnapshotWriter& to) const {
  to.put(row.time);
  for (const std::uint64_t number : {row.possible, row.certain, std::uint64_t{row.bytes}}) to.put(number);
  for (std::uint32_t field = 0; field < schema_->size(); ++field) to.put(values_.value(field, row.values));
  to.put(row.event != Plan::none);
  if (row.event != Plan::none) save_row(events_, row.event, to);
}

Result<void> RowStore::load(Row& row, state::SnapshotReader& from) {
  std::uint64_t bytes = 0;
  VARPULIS_CHECK(from.get_numbers(row.time, row.possible, row.certain, bytes));
  row.bytes = static_cast<std::uint32_t>(bytes);
  bytes_ += row.bytes;
  data::Map fields;
  for (const std::string& name : schema_->names()) {
    data::Value value;
    VARPULIS_CHECK(from.get(value));
    fields.set(name, std::move(value));
  }
  row.values = values_.keep(fields);
  row.event = Plan::none;
  bool has_event = false;
  VARPULIS_CHECK(from.get(has_event));
  if (has_event) {
    VARPULIS_TRY(row.event, load_row(events_, from));
  } else if (plan_.has_all_rows()) {
    return Error(ErrorCode::invalid_data, "corrupt snapshot: a row of MATCH_RECOGNIZE lacks its event");
  }
  return {};
}

}  // namespace varpulis::ops::rowpatterns
