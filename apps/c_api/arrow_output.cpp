#include "apps/c_api/arrow_output.h"

#include <unordered_map>

#include "base/json_quoted.h"
#include "data/column_builder.h"
#include "data/result_marks.h"
#include "formats/shared/table/arrow_export.h"

namespace varpulis::c_api {
namespace {

using codec::ArrowData;
using codec::ArrowField;

struct ArrowColumn {
  ArrowField field;
  ArrowData array;
};

/// Some consumers reject a null pointer even for an empty buffer.
void share_values(ArrowData& array, const void* values, std::shared_ptr<const void> owner) {
  static constexpr std::uint64_t no_values = 0;
  array.buffers.push_back(values == nullptr ? &no_values : values);
  array.owners.push_back(std::move(owner));
}

ArrowData array_without_nulls(std::size_t rows) { return {.length = rows, .buffers = {nullptr}}; }

ArrowData array_with_validity(const data::Column& column) {
  if (column.complete()) return array_without_nulls(column.rows);
  const auto valid =
      std::make_shared<data::Bitmap>(column.all_present() ? data::Bitmap(column.rows, true) : column.present);
  if (!column.no_nulls()) valid->subtract(column.nulls);
  ArrowData array{.length = column.rows, .null_count = static_cast<std::int64_t>(column.rows - valid->count())};
  share_values(array, valid->words(), valid);
  return array;
}

/// Null if the division is not exact. A constant divisor is several times faster.
template <std::int64_t UnitNs>
std::shared_ptr<data::Buffer<std::int64_t>> in_time_unit(const std::int64_t* ns, std::size_t count) {
  auto converted = std::make_shared<data::Buffer<std::int64_t>>(count);
  std::int64_t* const to = converted->data();
  for (std::size_t i = 0; i < count; ++i) {
    const std::int64_t value = ns[i];
    to[i] = value / UnitNs;
    if (to[i] * UnitNs != value) return nullptr;
  }
  return converted;
}

/// Timestamps or durations in the Arrow format `format`, but in nanoseconds if its unit would truncate a value.
ArrowColumn temporal_column(ArrowData array, const std::int64_t* ns, std::shared_ptr<const void> owner,
                            std::string format) {
  char& unit = format[2];
  const auto converted = unit == 's'   ? in_time_unit<ns_per_s>(ns, array.length)
                         : unit == 'm' ? in_time_unit<ns_per_ms>(ns, array.length)
                         : unit == 'u' ? in_time_unit<ns_per_us>(ns, array.length)
                                       : nullptr;
  if (converted) {
    share_values(array, converted->data(), converted);
  } else {
    unit = 'n';
    share_values(array, ns, std::move(owner));
  }
  return {ArrowField::of("", std::move(format)), std::move(array)};
}

ArrowColumn string_column(ArrowData array, const data::Buffer<data::TextView>& texts) {
  data::Buffer<std::uint64_t> offsets(texts.size() + 1);
  offsets[0] = 0;
  for (std::size_t i = 0; i < texts.size(); ++i) offsets[i + 1] = offsets[i] + texts[i].size();
  data::Buffer<char> bytes(offsets.back() + data::TextView::inline_max);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    char* const to = bytes.data() + offsets[i];
    if (texts[i].is_inline()) std::memcpy(to, texts[i].view().data(), data::TextView::inline_max);  // needs no call
    else std::memcpy(to, texts[i].view().data(), texts[i].size());
  }
  array.add_buffer(std::move(offsets));
  array.add_buffer(std::move(bytes));
  return {ArrowField::of("", "U"), std::move(array)};
}

ArrowColumn dictionary_column(ArrowData array, const data::Column& column) {
  std::unordered_map<std::string_view, std::uint32_t> code_of_text;
  data::Buffer<data::TextView> distinct;
  data::Buffer<std::uint32_t> codes;
  codes.resize(column.rows, 0);
  for (std::size_t row = 0; row < column.rows; ++row) {
    if (column.is_absent(row)) continue;
    const auto [entry, is_new] =
        code_of_text.try_emplace(column.texts[row].view(), static_cast<std::uint32_t>(distinct.size()));
    if (is_new) distinct.push_back(column.texts[row]);
    codes[row] = entry->second;
  }
  ArrowColumn values = string_column(array_without_nulls(distinct.size()), distinct);
  ArrowColumn result{ArrowField::of("", "i"), std::move(array)};
  result.array.add_buffer(std::move(codes));
  result.field.dictionary.push_back(std::move(values.field));
  result.array.dictionary.push_back(std::move(values.array));
  return result;
}

/// Nested and mixed values follow the rules of table files.
Result<ArrowColumn> inferred_column(const data::Column& column, std::uint64_t& non_finite) {
  data::Map record;
  record.set("value", {});
  codec::TableSchema inferred;
  inferred.add(record);
  for (std::size_t row = 0; row < column.rows; ++row) {
    record.set("value", column.value(row));
    inferred.add(record);
  }
  codec::ArrowExport exporter(std::move(inferred).finish());
  for (std::size_t row = 0; row < column.rows; ++row) {
    record.set("value", column.value(row));
    VARPULIS_CHECK(exporter.add(record));
  }
  non_finite += exporter.non_finite();
  ArrowSchema schema{};
  exporter.export_schema(schema);
  Result<ArrowField> field = ArrowField::of(*schema.children[0]);
  schema.release(&schema);
  if (!field) return std::move(field).error();
  ArrowArray batch{};
  exporter.export_batch(batch);
  return ArrowColumn{std::move(*field), codec::shared_array(*batch.children[0], codec::adopt_array(batch))};
}

bool needs_inference(const data::Column& column) {
  if (column.kind == data::ColumnKind::duration) return std::ranges::max(column.words) > INT64_MAX;
  return column.kind == data::ColumnKind::dynamic ||
         (column.kind == data::ColumnKind::number && column.numbers == data::Numbers::mixed);
}

/// `input`: the column of the same name, or an empty field.
ArrowColumn flat_column(const data::ColumnPtr& column, const ArrowField& input, const std::string& time_format) {
  ArrowData array = array_with_validity(*column);
  switch (column->kind) {
    case data::ColumnKind::timestamp:
      return temporal_column(std::move(array), column->as_integers(), column,
                             input.type == codec::ArrowType::timestamp ? input.format : time_format);
    case data::ColumnKind::duration:
      return temporal_column(std::move(array), column->as_integers(), column,
                             input.type == codec::ArrowType::duration ? input.format : "tDn");
    case data::ColumnKind::text:
      return input.dictionary.empty() ? string_column(std::move(array), column->texts)
                                      : dictionary_column(std::move(array), *column);
    case data::ColumnKind::boolean:
      share_values(array, column->truth.words(), column);
      return {ArrowField::of("", "b"), std::move(array)};
    default:
      share_values(array, column->words.data(), column);
      return {ArrowField::of("", column->numbers == data::Numbers::reals ? "g" : "l"), std::move(array)};
  }
}

/// The event time and the marks. As in JSON, their names give way to those of fields.
std::vector<ArrowColumn> envelope_columns(const data::Rows& rows, const std::vector<std::string>& fields,
                                          const std::string& time_format) {
  std::vector<ArrowColumn> columns;
  const auto add = [&](std::string name, ArrowColumn column) {
    while (std::ranges::count(fields, name) > 0) name = fmt::format("_{}", name);
    columns.emplace_back(std::move(column)).field.name = std::move(name);
  };
  add("timestamp", temporal_column(array_without_nulls(rows.size()), rows.keys->time.data(), rows.keys, time_format));
  for (const data::ResultMark& mark : data::result_marks) {
    if (std::ranges::none_of(rows.keys->flags, [&mark](std::uint8_t flags) { return (flags & mark.bit) != 0; }))
      continue;
    data::ColumnBuilder marked;
    for (std::size_t row = 0; row < rows.size(); ++row) marked.boolean(row, (rows.flags(row) & mark.bit) != 0);
    add(std::string(mark.name), flat_column(marked.finish(rows.size()), {}, time_format));
  }
  return columns;
}

ArrowArrayStream stream_of_columns(std::vector<ArrowColumn> columns, std::size_t rows) {
  std::vector<ArrowField> fields;
  std::optional<ArrowData> batch = array_without_nulls(rows);
  for (ArrowColumn& column : columns) {
    fields.push_back(std::move(column.field));
    batch->children.push_back(std::move(column.array));
  }
  return codec::export_arrow_stream(std::move(fields),
                                    [only = std::move(batch)]() mutable -> Result<std::optional<ArrowData>> {
                                      return std::exchange(only, std::nullopt);
                                    });
}

}  // namespace

Result<ArrowArrayStream> export_table(const data::Rows& rows, std::vector<std::string> declared,
                                      const InputTypes& types, std::uint64_t& non_finite) {
  const data::Schema& schema = *rows.batch->schema;
  std::vector<std::string> names = std::move(declared);
  for (const std::string& name : schema.names()) {
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  const std::string time_format = types.event_time ? types.event_time->format : "tsn:UTC";
  std::vector<ArrowColumn> columns = envelope_columns(rows, names, time_format);
  for (const std::string& name : names) {
    if (name.find('\0') != std::string::npos)
      return Error(ErrorCode::invalid_data,
                   fmt::format("the field name {} contains a zero byte, which Arrow does not allow. Hint: rename it",
                               json_quoted(name)));
    const std::size_t index = schema.find(name);
    const data::ColumnPtr column =
        index == data::Schema::npos ? data::ColumnBuilder().finish(rows.size()) : rows.batch->columns[index];
    if (needs_inference(*column)) {
      VARPULIS_TRY(columns.emplace_back(), inferred_column(*column, non_finite));
    } else {
      const auto input = types.by_name.find(name);
      columns.push_back(flat_column(column, input == types.by_name.end() ? ArrowField() : input->second, time_format));
    }
    columns.back().field.name = name;
  }
  return stream_of_columns(std::move(columns), rows.size());
}

}  // namespace varpulis::c_api
