#include "apps/c_api/output_tables.h"

#include "codec/table_schema.h"

namespace varpulis::c_api {
namespace {

/// Strings are copied, because a view would keep a whole chunk of the input alive.
void append_output_column(data::ColumnBuilder& to, std::size_t row, const data::ColumnPtr& column) {
  if (column->kind != data::ColumnKind::text) return to.append(row, column, 0, column->rows);
  for (std::size_t i = 0; i < column->rows; ++i) {
    const data::TextView& text = column->texts[i];
    if (column->is_absent(i)) to.value(row + i, column->value(i));
    else if (text.is_inline()) to.text_view(row + i, text.view());
    else to.text(row + i, text.view());
  }
}

}  // namespace

OutputFields output_fields(const plan::Plan& plan) {
  OutputFields fields;
  for (const plan::Stage& stage : plan.stages) {
    if (stage.outputs_final) fields.try_emplace(stage.name);
    for (const catalog::BoundOperator& bound : stage.operators) {
      if (const std::optional<catalog::EmittedEvents> emitted = bound.spec->emitted()) {
        std::vector<std::string>& names = fields[emitted->type];
        for (const auto& field : emitted->fields) {
          if (std::ranges::count(names, field.first) == 0) names.push_back(field.first);
        }
      } else if (bound.name == "emit") {
        if (stage.routes.empty()) fields.try_emplace(stage.name);
        for (const std::string& type : stage.routes) fields.try_emplace(type);
      }
    }
  }
  return fields;
}

std::uint32_t OutputTableBuilder::Table::column_of(const std::string& name) {
  if (shape_.size() < names_.size() && names_[shape_.size()] == name) return static_cast<std::uint32_t>(shape_.size());
  const auto column = static_cast<std::uint32_t>(std::ranges::find(names_, name) - names_.begin());
  if (column == names_.size()) {
    names_.push_back(name);
    columns_.emplace_back();
  }
  return column;
}

void OutputTableBuilder::Table::add_shape(std::size_t count) {
  const std::uint32_t shape = shapes_.try_emplace(shape_, static_cast<std::uint32_t>(shapes_.size())).first->second;
  shape_.clear();
  if (shapes_.size() == 1) return;
  shape_of_row_.resize(size(), 0);
  shape_of_row_.resize(size() + count, shape);
}

void OutputTableBuilder::Table::add_row(const data::Rows& rows, std::size_t i) {
  const data::Batch& batch = *rows.batch;
  batch.for_each_field(rows.row(i), [&](std::size_t c) {
    shape_.push_back(column_of(batch.schema->name(c)));
    columns_[shape_.back()].value(size(), batch.columns[c]->value(rows.row(i)));
  });
  add_shape(1);
  keys_.time.push_back(rows.time(i).ns);
}

void OutputTableBuilder::Table::add(const data::Rows& rows, std::size_t begin, std::size_t count) {
  constexpr std::size_t bulk_rows_min = 8;
  if (!rows.keys->flags.empty()) {
    keys_.flags.resize(size(), 0);
    for (std::size_t i = begin; i < begin + count; ++i) keys_.flags.push_back(rows.flags(i));
  }
  const data::Batch& batch = *rows.batch;
  const auto is_present = [](const data::ColumnPtr& column) { return column->all_present(); };
  if (count < bulk_rows_min || !batch.shape_of_row.empty() || !std::ranges::all_of(batch.columns, is_present)) {
    for (std::size_t i = begin; i < begin + count; ++i) add_row(rows, i);
    return;
  }
  const data::Selection selected = rows.selection.slice(begin, count);
  batch.for_each_field(selected[0], [&](std::size_t c) {
    shape_.push_back(column_of(batch.schema->name(c)));
    append_output_column(columns_[shape_.back()], size(), data::gather(batch.columns[c], selected));
  });
  add_shape(count);
  const std::int64_t* const times = rows.keys->time.data();
  if (selected.is_all()) return keys_.time.append(times, count);
  std::transform(selected.rows(), selected.rows() + count, data::extend(keys_.time, count),
                 [times](std::uint32_t row) { return times[row]; });
}

data::Rows OutputTableBuilder::Table::finish(const std::string& type) {
  const auto batch = std::make_shared<data::Batch>();
  batch->rows = size();
  batch->schema = std::make_shared<data::Schema>(std::move(names_));
  for (data::ColumnBuilder& column : columns_) batch->columns.push_back(column.finish(size()));
  batch->shapes.resize(shapes_.size());
  for (const auto& [shape, number] : shapes_) batch->shapes[number] = shape;
  batch->shape_of_row = std::move(shape_of_row_);
  if (!keys_.flags.empty()) keys_.flags.resize(size(), 0);
  return {.batch = batch,
          .keys = std::make_shared<data::Keys>(std::move(keys_)),
          .selection = data::Selection::all(batch->rows),
          .type = std::make_shared<std::string>(type)};
}

void OutputTableBuilder::add(const data::Rows& rows, std::size_t begin, std::size_t count) {
  for (std::size_t run = 0; count > 0; begin += run, count -= run) {
    const std::string_view type = rows.type_of(begin);
    run = rows.types ? 1 : count;
    while (run < count && rows.type_of(begin + run) == type) ++run;
    auto found = table_of_type_.find(type);
    if (found == table_of_type_.end()) {
      found = table_of_type_.emplace(type, static_cast<std::uint32_t>(tables_.size())).first;
      tables_.emplace_back();
    }
    Table& table = tables_[found->second];
    if (order_.empty() || order_.back().table != found->second) order_.push_back({found->second, table.size(), 0});
    order_.back().count += static_cast<std::uint32_t>(run);
    table.add(rows, begin, run);
  }
}

Result<void> OutputTableBuilder::check_limits() const {
  constexpr std::size_t rows_max = 2'000'000'000, columns_max = codec::TableSchema::fields_max;
  for (const auto& [type, index] : table_of_type_) {
    const Table& table = tables_[index];
    if (table.size() <= rows_max && table.width() <= columns_max) continue;
    return Error(
        ErrorCode::limit_exceeded,
        fmt::format("the outputs of type `{}` have {} rows and {} distinct fields, and the limits are {} and {}. "
                    "Hint: feed the input in parts, or name the fields that you need in .emit",
                    type, table.size(), table.width(), rows_max, columns_max));
  }
  return {};
}

OutputTables OutputTableBuilder::finish() && {
  OutputTables result{.tables = std::vector<data::Rows>(tables_.size()), .order = std::move(order_)};
  for (const auto& [type, index] : table_of_type_) result.tables[index] = tables_[index].finish(type);
  return result;
}

}  // namespace varpulis::c_api
