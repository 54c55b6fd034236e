#include "connect/marked_times.h"

#include <algorithm>

#include "base/time.h"
#include "data/column_builder.h"
#include "formats/json/json_writer.h"

namespace varpulis::connect {
namespace {

using data::Value;

bool holds_times(const data::ColumnPtr& column) {
  return column->kind == data::ColumnKind::timestamp ||
         (column->kind == data::ColumnKind::dynamic && std::ranges::any_of(column->values, [](const Value& value) { return value.kind() == data::Kind::timestamp; }));
}

Value marked(const Value& value) {
  if (value.kind() != data::Kind::timestamp) return value;
  data::Map map;
  map.set("$time", Value::text(format_time(value.as_time())));
  return Value::map(std::move(map));
}

class MarkedTimesWriter final : public codec::OutputWriter {
 public:
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    if (std::ranges::none_of(rows.batch->columns, holds_times)) return json_->write(rows, begin, count, out);
    data::Rows own = data::compact(rows.slice(begin, count));
    auto batch = std::make_shared<data::Batch>(*own.batch);
    for (data::ColumnPtr& column : batch->columns) {
      if (!holds_times(column)) continue;
      data::ColumnBuilder builder;
      for (std::size_t row = 0; row < column->rows; ++row) builder.value(row, marked(column->value(row)));
      column = builder.finish(column->rows);
    }
    own.batch = std::move(batch);
    json_->write(own, 0, count, out);
  }
  [[nodiscard]] std::uint64_t non_finite() const override { return json_->non_finite(); }

 private:
  std::unique_ptr<codec::OutputWriter> json_ = codec::make_json_lines_writer();
};

}  // namespace

std::unique_ptr<codec::OutputWriter> make_marked_times_writer() { return std::make_unique<MarkedTimesWriter>(); }

}  // namespace varpulis::connect
