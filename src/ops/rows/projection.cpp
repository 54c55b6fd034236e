#include "ops/rows/projection.h"

#include <unordered_map>

#include "catalog/field_hint.h"
#include "catalog/key_fields.h"
#include "data/column_builder.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {

using namespace catalog;

namespace {

/// `first`, with `second` where that is present.
data::ColumnPtr overlay(const data::ColumnPtr& first, const data::ColumnPtr& second) {
  if (second->all_present()) return second;
  data::ColumnBuilder builder;
  for (std::size_t i = 0; i < first->rows; ++i) builder.value(i, second->is_missing(i) ? first->value(i) : second->value(i));
  return builder.finish(first->rows);
}

/// The missing rows of a column, or nothing when there are none.
data::Bitmap missing_rows(const data::Column& column) {
  if (column.all_present()) return {};
  data::Bitmap missing = column.present;
  missing.invert();
  return missing.any() ? missing : data::Bitmap();
}

}  // namespace

Projection::Projection(std::string owner, std::vector<OutputField> fields) : owner_(std::move(owner)), fields_(std::move(fields)) {
  std::vector<std::string> names;
  std::unordered_map<std::string_view, std::size_t> columns;
  for (const OutputField& field : fields_) {
    plain_fields_.push_back(field_named_by(*field.expression));
    const auto [column, is_new] = columns.try_emplace(field.name, names.size());
    column_of_.push_back(column->second);
    if (is_new) names.push_back(field.name);
  }
  schema_ = std::make_shared<const data::Schema>(std::move(names));
}

data::ColumnPtr Projection::evaluate_field(const OutputField& field, const data::Rows& rows, OperatorContext& context) const {
  data::ColumnPtr column = evaluate(*field.expression, rows, context);
  if (field.fallback == Fallback::omit) {
    if (!column->all_present()) {
      report_missing(*field.expression, *column, rows, context, Counter::field_without_value,
                     fmt::format("field `{}` of {}", field.name, owner_));
    }
    return column;
  }
  const data::Bitmap missing = missing_rows(*column);
  if (missing.empty()) return column;
  const bool time = field.fallback == Fallback::event_time;
  const data::Value text = data::Value::text(field.text);
  if (!time) {
    std::size_t first = 0;
    while (!missing[first]) ++first;
    context.effects.count(Counter::lookup_fallback, missing.count());
    context.effects.warn_once(
        rows, first, fmt::format("lookup: {}", field.text),
        fmt::format("`{0}` in {1} is not a field of the event and was emitted as the string \"{0}\"{2}", field.text,
                    owner_, field_hint(field.text, rows)));
    if (missing.all()) return data::repeat(text, rows.size());
  }
  data::ColumnBuilder builder;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!missing[i]) {
      builder.value(i, column->value(i));
    } else if (time) {
      builder.timestamp(i, rows.time(i));
    } else {
      builder.value(i, text);
    }
  }
  return builder.finish(rows.size());
}

/// The column of a field that passes as it is in all rows of a batch; null: the value has to be found out.
data::ColumnPtr Projection::plain_column(std::size_t f, const data::Batch& batch) const {
  if (plain_fields_[f].empty()) return nullptr;
  const std::size_t column = batch.schema->find(plain_fields_[f]);
  if (column == data::Schema::npos || !batch.columns[column]->all_present()) return nullptr;
  return batch.columns[column];
}

data::BatchPtr Projection::renamed(const data::Batch& batch) const {
  std::vector<data::ColumnPtr> columns(schema_->size());
  for (std::size_t f = 0; f < fields_.size(); ++f) {
    data::ColumnPtr column = plain_column(f, batch);
    if (column == nullptr) return nullptr;
    columns[column_of_[f]] = std::move(column);
  }
  auto result = std::make_shared<data::Batch>();
  result->schema = schema_;
  result->columns = std::move(columns);
  result->rows = batch.rows;
  return result;
}

data::BatchPtr Projection::apply(const data::Rows& rows, OperatorContext& context) const {
  auto batch = std::make_shared<data::Batch>();
  batch->schema = schema_;
  batch->rows = static_cast<std::uint32_t>(rows.size());
  batch->columns.resize(schema_->size());
  for (std::size_t f = 0; f < fields_.size(); ++f) {
    data::ColumnPtr& column = batch->columns[column_of_[f]];
    data::ColumnPtr values = rows.selection.is_all() ? plain_column(f, *rows.batch) : nullptr;
    if (!values) values = evaluate_field(fields_[f], rows, context);
    column = column ? overlay(column, values) : std::move(values);
  }
  return batch;
}

void Projection::collect_fields(FieldUse& use) const {
  for (const OutputField& field : fields_) field.expression->collect_fields(use);
  for (const std::string& field : plain_fields_) {
    if (!field.empty()) use.passed.insert(field);
  }
}

HistoryUse Projection::history_use() const {
  HistoryUse use;
  for (const OutputField& field : fields_) use.fields.emplace_back(field.name, field.expression);
  return use;
}

std::optional<EmittedEvents> Projection::emitted(std::string type) const {
  if (schema_->size() < fields_.size()) return std::nullopt;
  EmittedEvents events{.type = std::move(type), .fields = {}};
  for (const OutputField& field : fields_) events.fields.emplace_back(field.name, field.expression);
  return events;
}

std::optional<CarriedField> Projection::carried(std::string_view field) const {
  const auto found = std::ranges::find(fields_, field, &OutputField::name);
  if (found == fields_.end() || found->fallback == Fallback::event_time) return std::nullopt;
  if (std::find_if(found + 1, fields_.end(), [&](const OutputField& later) { return later.name == field; }) != fields_.end()) return std::nullopt;
  std::string name = traceable_field(*found->expression);
  if (name.empty()) return std::nullopt;
  return CarriedField{.name = std::move(name), .instead = found->fallback == Fallback::own_text ? found->text : std::string()};
}

std::string Projection::describe() const {
  std::string text;
  for (const OutputField& field : fields_) {
    text += fmt::format("{}{}: {}", text.empty() ? "" : ", ", field.name, field.expression->text());
  }
  return text;
}

std::vector<OutputField> output_fields(std::span<const BoundArgument> arguments, std::string_view operator_name,
                                       Diagnostics& diagnostics) {
  std::vector<OutputField> fields;
  for (const BoundArgument& argument : arguments) {
    const std::string& name = argument.name.empty() ? argument.bare_name : argument.name;
    if (name.empty()) {
      diagnostics.error("E154", argument.at, fmt::format(".{}() needs a name for this field", operator_name)).help =
          "write `name: expression`";
      continue;
    }
    fields.push_back({.name = name, .expression = argument.expression});
  }
  return fields;
}

}  // namespace varpulis::ops
