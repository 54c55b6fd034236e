#include "apps/varpulis/text/readable_times.h"

#include <algorithm>

#include "base/time.h"
#include "data/column_builder.h"
#include "data/duration_text.h"

namespace varpulis::app {
namespace {

using data::Value;

Value readable(const Value& value) {
  switch (value.kind()) {
    case data::Kind::timestamp: return Value::text(format_time(value.as_time()));
    case data::Kind::duration: return Value::text(data::whole_duration(value.as_duration()));
    case data::Kind::array: {
      data::Array array;
      for (const Value& each : value.as_array()) array.push_back(readable(each));
      return Value::array(std::move(array));
    }
    case data::Kind::map: {
      data::Map map;
      for (const auto& [name, each] : value.as_map().entries()) map.set(name, readable(each));
      return Value::map(std::move(map));
    }
    default: return value;
  }
}

bool may_hold_times(const data::ColumnPtr& column) {
  return column->kind == data::ColumnKind::timestamp || column->kind == data::ColumnKind::duration || column->kind == data::ColumnKind::dynamic;
}

}  // namespace

data::Rows with_readable_times(const data::Rows& rows, std::size_t begin, std::size_t count) {
  data::Rows own = rows.slice(begin, count);
  if (std::ranges::none_of(own.batch->columns, may_hold_times)) return own;
  own = data::compact(own);
  auto batch = std::make_shared<data::Batch>(*own.batch);
  for (data::ColumnPtr& column : batch->columns) {
    if (!may_hold_times(column)) continue;
    data::ColumnBuilder builder;
    for (std::size_t row = 0; row < column->rows; ++row) builder.value(row, readable(column->value(row)));
    column = builder.finish(column->rows);
  }
  own.batch = std::move(batch);
  return own;
}

}  // namespace varpulis::app
