#include "apps/c_api/output_tables.h"

#include "formats/shared/table/table_schema.h"

namespace varpulis::c_api {
namespace {

template <typename Word>
void append_selected(data::Buffer<Word>& to, const data::Buffer<Word>& from, const data::Selection& selected) {
  // Untouched pages cost nothing, whereas doubling would copy a large result several times.
  constexpr std::size_t large_rows = 65'536, reserved_rows = 2'097'152;
  if (to.size() + selected.size() > large_rows) to.reserve(reserved_rows);
  if (selected.is_all()) return to.append(from.data(), selected.size());
  std::transform(selected.rows(), selected.rows() + selected.size(), data::extend(to, selected.size()),
                 [words = from.data()](std::uint32_t row) { return words[row]; });
}

}  // namespace

bool OutputColumn::stays_plain(std::size_t row, const data::Column& column) {
  if (row != words_.size() || column.words.empty() || !column.complete() || column.numbers == data::Numbers::mixed)
    return false;
  if (row == 0) {
    kind_ = column.kind;
    numbers_ = column.numbers;
  }
  const bool has_words =
      kind_ == data::ColumnKind::number || kind_ == data::ColumnKind::timestamp || kind_ == data::ColumnKind::duration;
  return has_words && kind_ == column.kind && numbers_ == column.numbers;
}

data::ColumnBuilder& OutputColumn::general() {
  if (const std::size_t rows = words_.size(); rows > 0)
    general_.append(0, data::column_of_words(kind_, std::exchange(words_, {}), numbers_), 0, rows);
  return general_;
}

void OutputColumn::append_row(std::size_t row, const data::Column& column, std::size_t from) {
  if (stays_plain(row, column)) words_.push_back(column.words[from]);
  else general().value(row, column.value(from));
}

void OutputColumn::append(std::size_t row, const data::Column& column, const data::Selection& selected) {
  if (stays_plain(row, column)) return append_selected(words_, column.words, selected);
  data::ColumnBuilder& to = general();
  for (std::size_t i = 0; i < selected.size(); ++i) {
    const std::size_t from = selected[i];
    if (column.kind != data::ColumnKind::text || column.is_absent(from)) to.value(row + i, column.value(from));
    else if (column.texts[from].is_inline()) to.text_view(row + i, column.texts[from].view());
    else to.text(row + i, column.texts[from].view());  // a view would keep a whole chunk of the input alive
  }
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
    columns_[shape_.back()].append_row(size(), *batch.columns[c], rows.row(i));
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
    columns_[shape_.back()].append(size(), *batch.columns[c], selected);
  });
  add_shape(count);
  append_selected(keys_.time, rows.keys->time, selected);
}

data::Rows OutputTableBuilder::Table::finish(const std::string& type) {
  const auto batch = std::make_shared<data::Batch>();
  batch->rows = size();
  batch->schema = std::make_shared<data::Schema>(std::move(names_));
  for (OutputColumn& column : columns_) batch->columns.push_back(column.finish(size()));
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
