#include "ops/joins/join_results.h"

#include "catalog/missing_history.h"
#include "data/column_builder.h"
#include "ops/joins/stored_fields.h"

namespace varpulis::ops {

using data::ColumnPtr;
using data::Value;

/// Requires that the source is present in all results.
ColumnPtr JoinResults::gather(const JoinField& field) {
  ColumnPtr& done = gathered_[field.source][field.field];
  if (!done) done = rows_[field.source].gather(field.field, ids_[field.source]);
  return done;
}

Value JoinResults::value(const JoinColumn& column, std::size_t result) const {
  for (const JoinField& from : column.from) {
    if (is_absent(from.source, result)) continue;
    Value value = rows_[from.source].value(from.field, ids_[from.source][result]);
    if (!value.is_missing()) return value;
  }
  const bool is_null = std::ranges::any_of(column.null_without, [&](std::uint32_t source) { return is_absent(source, result); });
  return is_null ? Value::null() : Value();
}

ColumnPtr JoinResults::build(const JoinColumn& column) {
  if (!column.from.empty() && !any_absent_[column.from.front().source]) {
    ColumnPtr first = gather(column.from.front());
    if (column.from.size() == 1 || first->all_present()) return first;
  }
  data::ColumnBuilder builder;
  for (std::size_t i = 0; i < size(); ++i) builder.value(i, value(column, i));
  return builder.finish(size());
}

bool JoinResults::has_marked_rows() const {
  for (std::size_t s = 0; s < rows_.size(); ++s) {
    const auto mark =
        static_cast<std::uint32_t>(std::ranges::find(fields_[s], stored_fields_mark) - fields_[s].begin());
    const auto is_marked = [&](std::uint32_t id) {
      return id != KeptRows::none && !rows_[s].value(mark, id).is_missing();
    };
    if (mark < fields_[s].size() && std::ranges::any_of(ids_[s], is_marked)) return true;
  }
  return false;
}

ColumnPtr JoinResults::without_unknown(const JoinColumn& column, const data::Column& values) const {
  data::ColumnBuilder builder;
  std::vector<std::uint32_t> ids(rows_.size());
  for (std::size_t i = 0; i < size(); ++i) {
    for (std::size_t s = 0; s < ids.size(); ++s) ids[s] = ids_[s][i];
    if (!is_unknown_field(plan_, rows_, ids, column.name)) builder.value(i, values.value(i));
  }
  return builder.finish(size());
}

void JoinResults::update_layout() {
  bool is_current = layout_ != nullptr;
  for (std::size_t s = 0; s < rows_.size() && is_current; ++s) is_current = fields_[s].size() == rows_[s].fields().size();
  if (is_current) return;
  fields_.clear();
  for (const KeptRows& rows : rows_) fields_.push_back(rows.fields());
  layout_ = std::make_unique<JoinLayout>(plan_, fields_);
  std::vector<std::string> names;
  for (const JoinColumn& column : layout_->columns()) names.push_back(column.name);
  schema_ = std::make_shared<const data::Schema>(std::move(names));
  shapes_.clear();
  shape_numbers_.clear();
}

/// Fields that only a reference gives (null for an absent source) are in no shape: they are no fields of the event.
void JoinResults::add_shapes(data::Batch& batch) {
  batch.shape_of_row.resize(size());
  std::vector<std::uint32_t> numbers(rows_.size());
  std::vector<std::uint32_t> last;
  std::uint32_t last_number = 0;
  for (std::size_t i = 0; i < size(); ++i) {
    for (std::size_t s = 0; s < rows_.size(); ++s) numbers[s] = is_absent(s, i) ? KeptRows::none : rows_[s].shape_of(ids_[s][i]);
    if (numbers != last) {
      const auto [found, is_new] = shape_numbers_.try_emplace(numbers, static_cast<std::uint32_t>(shapes_.size()));
      if (is_new) {
        std::vector<const data::Shape*> orders;
        for (std::size_t s = 0; s < rows_.size(); ++s) {
          orders.push_back(numbers[s] == KeptRows::none ? nullptr : &rows_[s].shape(numbers[s]));
        }
        shapes_.push_back(layout_->shape(orders));
      }
      last = numbers;
      last_number = found->second;
    }
    batch.shape_of_row[i] = last_number;
  }
  batch.shapes = shapes_;
}

data::Rows JoinResults::take(data::KeysPtr keys, std::shared_ptr<const std::string> type,
                             const catalog::OperatorContext& context) {
  data::Rows results;
  results.keys = std::move(keys);
  results.selection = data::Selection::all(size());
  results.type = std::move(type);
  if (const catalog::MissingHistory* const history = context.history) {
    catalog::mark_partial(results, [&](std::size_t i) {
      const auto lacks_partner = [i](const std::vector<std::uint32_t>& ids) { return ids[i] == KeptRows::none; };
      return results.time(i) <= history->results_until &&
             (history->has_doubtful_input || std::ranges::any_of(ids_, lacks_partner));
    });
  }
  results.batch = take_batch();
  return results;
}

data::BatchPtr JoinResults::take_batch() {
  update_layout();
  any_absent_.assign(rows_.size(), false);
  gathered_.resize(rows_.size());
  for (std::size_t s = 0; s < rows_.size(); ++s) {
    any_absent_[s] = std::ranges::find(ids_[s], KeptRows::none) != ids_[s].end();
    gathered_[s].assign(rows_[s].fields().size(), nullptr);
  }
  auto batch = std::make_shared<data::Batch>();
  batch->rows = static_cast<std::uint32_t>(size());
  batch->schema = schema_;
  const bool has_marks = has_marked_rows();
  for (const JoinColumn& column : layout_->columns()) {
    ColumnPtr values = build(column);
    batch->columns.push_back(has_marks ? without_unknown(column, *values) : std::move(values));
  }
  if (plan_.of_output.everything) add_shapes(*batch);
  for (std::vector<std::uint32_t>& ids : ids_) ids.clear();
  for (std::vector<ColumnPtr>& columns : gathered_) columns.clear();
  return batch;
}

}  // namespace varpulis::ops
