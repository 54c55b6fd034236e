#include "expr/table_site.h"

#include "catalog/table.h"
#include "data/column_builder.h"
#include "table/file_key.h"
#include "table/table.h"

namespace varpulis::expr {

TableReader::TableReader(const TableSite& site, const data::Rows& rows, const catalog::EvaluationContext& context)
    : site_(site),
      rows_(rows),
      access_(site.file ? nullptr : context.tables),
      table_(access_ != nullptr ? &access_->table_at(site.read.table) : site.file.get()) {}

std::uint32_t TableReader::id_of(const data::Value& key) const {
  if (table_ == nullptr) return table::Table::none;
  const data::Value stored = site_.file ? table::file_key(key) : key;
  return table_->keys().find(std::span(&stored, 1));
}

data::Buffer<std::uint32_t> TableReader::ids_of(const data::ColumnPtr& keys) const {
  if (table_ != nullptr && (!site_.file || keys->kind == data::ColumnKind::text))
    return table_->keys().find_all({&keys, 1}, keys->rows);
  data::Buffer<std::uint32_t> ids(keys->rows);
  for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = id_of(keys->value(i));
  return ids;
}

table::Row TableReader::row_of(std::uint32_t id, std::size_t i) const {
  if (id == table::Table::none) return {};
  if (!table_->varies(id)) return table_->current(id);
  return table_->select(id, access_->reading_of(site_.read.table, rows_, i));
}

data::Value TableReader::result(std::uint32_t id, const table::Row& row) {
  using Asks = TableSite::Asks;
  if (site_.asks == Asks::is_in || site_.asks == Asks::is_not_in)
    return data::Value::boolean(row.exists() == (site_.asks == Asks::is_in));
  if (!row.exists()) return {};
  if (site_.asks != Asks::field) return data::Value::map(table_->fields(id, row));
  if (std::exchange(layout_, row.layout) != row.layout) field_ = table_->layout(row).find(site_.field);
  if (field_ != table::Row::none) return table_->value(id, row, field_);
  return site_.field == "timestamp" && !site_.file ? data::Value::timestamp({row.time}) : data::Value();
}

data::Value TableReader::value(const data::Value& key, std::size_t i) {
  const std::uint32_t id = id_of(key);
  return result(id, row_of(id, i));
}

data::ColumnPtr TableReader::values(const data::ColumnPtr& keys) {
  const data::Buffer<std::uint32_t> ids = ids_of(keys);
  constexpr std::size_t ahead = 24;  // rows whose cache misses overlap
  data::Buffer<table::Row> found(ids.size());
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (i + ahead < ids.size() && ids[i + ahead] != table::Table::none) table_->prefetch_row(ids[i + ahead]);
    found[i] = row_of(ids[i], i);
  }
  data::ColumnBuilder results;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (i + ahead < ids.size() && found[i + ahead].exists()) table_->prefetch_values(found[i + ahead]);
    if (!keys->is_missing(i)) results.value(i, result(ids[i], found[i]));
  }
  return results.finish(ids.size());
}

data::Bitmap TableReader::absent(const data::ColumnPtr& keys) const {
  const data::Buffer<std::uint32_t> ids = ids_of(keys);
  data::Bitmap rows(ids.size(), false);
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (!keys->is_missing(i) && !row_of(ids[i], i).exists()) rows.set(i);
  }
  return rows;
}

catalog::NoValue TableReader::why(const data::Value& key, std::size_t i) const {
  if (row_of(id_of(key), i).exists())
    return {catalog::NoValueCause::missing_field,
            fmt::format("a row of table `{}` has no field `{}`", site_.name, site_.field)};
  return {catalog::NoValueCause::absent_key,
          fmt::format("table `{}` has no row with the key `{}`", site_.name, data::display(key))};
}

}  // namespace varpulis::expr
