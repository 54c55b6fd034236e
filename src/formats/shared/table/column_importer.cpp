#include "formats/shared/table/column_importer.h"

#include <algorithm>

#include "codec/utf8.h"
#include "formats/shared/table/arrow_values.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::codec {
namespace {

data::Bitmap import_bits(const void* bits, const ArrowSlice& slice) {
  data::Bitmap bitmap(slice.count, false);
  const std::size_t first = slice.first_slot();
  if (first % 8 == 0) {
    std::memcpy(bitmap.words(), static_cast<const char*>(bits) + first / 8, (slice.count + 7) / 8);
    bitmap.clear_tail();
  } else {
    for (std::size_t i = 0; i < slice.count; ++i) bitmap.set(i, arrow_bit(bits, first + i));
  }
  return bitmap;
}

/// Calls use(i, element) for a slice of fixed-width values. It prefetches, because a data frame is not in the cache.
template <typename From, typename Use>
[[gnu::always_inline]] inline void for_each_element(const ArrowSlice& slice, Use use) {
  constexpr std::size_t line = 64 / sizeof(From);
  const char* const from = static_cast<const char*>(slice.array.buffers[1]) + slice.first_slot() * sizeof(From);
  const std::size_t count = slice.count;
  std::size_t i = 0;
  for (; i + line <= count; i += line) {
    data::fetch_ahead(from + i * sizeof(From));
    From elements[line];
    std::memcpy(elements, from + i * sizeof(From), sizeof elements);
    for (std::size_t j = 0; j < line; ++j) use(i + j, elements[j]);
  }
  for (; i < count; ++i) use(i, load_element<From>(from, i));
}

template <typename From, typename Through, typename To>
bool import_as(const ArrowSlice& slice, const data::Bitmap& nulls, data::Buffer<To>& out) {
  To* const to = data::extend(out, slice.count);
  for_each_element<From>(slice,
                         [to](std::size_t i, From value) { to[i] = std::bit_cast<To>(static_cast<Through>(value)); });
  nulls.for_each([to](std::size_t row) { to[row] = 0; });
  return true;
}

/// False: the type is wider than `To`. Unsigned values of its width are not checked.
template <typename To>
bool import_integers(const ArrowField& field, const ArrowSlice& slice, const data::Bitmap& nulls,
                     data::Buffer<To>& out) {
  switch (field.format[0]) {
    case 'c': return import_as<std::int8_t, To>(slice, nulls, out);
    case 'C': return import_as<std::uint8_t, To>(slice, nulls, out);
    case 's': return import_as<std::int16_t, To>(slice, nulls, out);
    case 'S': return import_as<std::uint16_t, To>(slice, nulls, out);
    case 'i': return import_as<std::int32_t, To>(slice, nulls, out);
    case 'I': return import_as<std::uint32_t, To>(slice, nulls, out);
    default: return field.width == sizeof(To) && import_as<To, To>(slice, nulls, out);
  }
}

bool import_numbers(const ArrowField& field, const ArrowSlice& slice, data::Column& column) {
  column.kind = data::ColumnKind::number;
  if (field.is_integer())
    return import_integers(field, slice, column.nulls, column.words) &&
           (field.format != "L" || std::ranges::max(column.words) <= INT64_MAX);
  column.numbers = data::Numbers::reals;
  if (field.width != 4) return field.width == 8 && import_as<double, double>(slice, column.nulls, column.words);
  std::uint64_t* const to = data::extend(column.words, slice.count);
  for_each_element<float>(
      slice, [to](std::size_t i, float value) { to[i] = std::bit_cast<std::uint64_t>(widen_float(value)); });
  column.nulls.for_each([to](std::size_t row) { to[row] = 0; });
  return true;
}

bool import_timestamps(const ArrowField& field, const ArrowSlice& slice, data::Column& column) {
  column.kind = data::ColumnKind::timestamp;
  const auto unit = static_cast<std::uint64_t>(field.unit_ns);
  const std::uint64_t bound = INT64_MAX / unit;
  std::uint64_t* const to = data::extend(column.words, slice.count);
  std::size_t out_of_range = 0;
  for_each_element<std::uint64_t>(slice, [&](std::size_t i, std::uint64_t value) {
    out_of_range += value + bound > 2 * bound ? 1U : 0U;
    to[i] = value * unit;
  });
  if (out_of_range > 0) return false;
  column.nulls.for_each([to](std::size_t row) { to[row] = 0; });
  return true;
}

bool import_texts(const ArrowField& field, const ArrowSlice& slice, std::size_t bytes_max, data::Column& column) {
  constexpr std::uint64_t high_bits = 0x8080808080808080;
  column.kind = data::ColumnKind::text;
  data::TextView* const to = data::extend(column.texts, slice.count);
  for (std::size_t i = 0; i < slice.count; ++i) {
    const std::string_view text =
        column.is_null(i) ? std::string_view() : arrow_bytes(field, slice.array, slice.first_slot() + i);
    if (text.size() > bytes_max) return false;
    const data::TextView view(text);
    to[i] = view;
    if (view.is_inline() &&
        ((load_element<std::uint64_t>(&view, 0) | load_element<std::uint64_t>(&view, 1)) & high_bits) == 0)
      continue;
    if (!is_utf8(text)) return false;
    if (column.owners.empty()) column.owners.push_back(slice.owner);
  }
  return true;
}

bool has_same_buffers(const ArrowArray& a, const ArrowArray& b) {
  constexpr std::size_t compared = 3;  // validity, offsets or views, and the first data buffer
  return a.length == b.length && a.offset == b.offset && std::equal(a.buffers, a.buffers + compared, b.buffers);
}

bool is_arrow_string(const ArrowField& field) {
  return field.type == ArrowType::bytes || field.type == ArrowType::bytes_view;
}

}  // namespace

Result<data::ColumnPtr> ColumnImporter::convert(const ArrowSlice& slice, ReadCounts& counts) {
  if (data::ColumnPtr column = options_.fast_paths ? in_bulk(field_, slice) : nullptr) return column;
  ArrowValues values(options_, counts);
  data::ColumnBuilder builder;
  for (std::size_t row = 0; row < slice.count; ++row)
    builder.value(row, values.at(field_, slice.array, slice.begin + row));
  if (values.error())
    return Error(values.error()->code(), fmt::format("column `{}`: {}", field_.name, values.error()->message()));
  return builder.finish(slice.count);
}

data::ColumnPtr ColumnImporter::in_bulk(const ArrowField& field, const ArrowSlice& slice) {
  if (field.type < ArrowType::boolean || field.type >= ArrowType::list || slice.count == 0) return nullptr;
  const auto column = std::make_shared<data::Column>();
  column->rows = static_cast<std::uint32_t>(slice.count);
  if (may_have_nulls(slice.array)) {
    column->nulls = import_bits(slice.array.buffers[0], slice);
    column->nulls.invert();
    if (!column->nulls.any()) column->nulls.clear();
  }
  bool is_filled = false;
  if (!field.dictionary.empty()) {
    is_filled = is_arrow_string(field.dictionary[0]) && fill_from_dictionary(slice, *column);
  } else if (field.is_integer() || field.type == ArrowType::real) {
    is_filled = import_numbers(field, slice, *column);
  } else if (field.type == ArrowType::timestamp) {
    is_filled =
        (options_.time_zone == nullptr || !field.is_local_timestamp()) && import_timestamps(field, slice, *column);
  } else if (is_arrow_string(field)) {
    is_filled = import_texts(field, slice, options_.limits.text_bytes_max, *column);
  } else if (field.type == ArrowType::boolean) {
    column->kind = data::ColumnKind::boolean;
    column->truth = import_bits(slice.array.buffers[1], slice);
    if (!column->no_nulls()) column->truth.subtract(column->nulls);
    is_filled = true;
  }
  return is_filled ? column : nullptr;
}

bool ColumnImporter::fill_from_dictionary(const ArrowSlice& slice, data::Column& column) {
  const ArrowArray& values = *slice.array.dictionary;
  if (dictionary_array_ == nullptr || !has_same_buffers(*dictionary_array_, values)) {
    dictionary_ = in_bulk(field_.dictionary[0], {values, 0, static_cast<std::size_t>(values.length), slice.owner});
    dictionary_array_ = &values;
    dictionary_owner_ = slice.owner;
  }
  data::Buffer<std::uint32_t> codes;
  if (!dictionary_ || !dictionary_->complete() || !import_integers(field_, slice, column.nulls, codes)) return false;
  const data::TextView* const texts = dictionary_->texts.data();
  const std::uint32_t size = dictionary_->rows;
  data::TextView* to = data::extend(column.texts, slice.count);
  for (const std::uint32_t code : codes) {
    if (code >= size) return false;
    *to++ = texts[code];
  }
  column.nulls.for_each([&column](std::size_t row) { column.texts[row] = {}; });
  column.kind = data::ColumnKind::text;
  column.owners = dictionary_->owners;
  if (column.complete() && size <= column.rows) {
    column.codes = std::move(codes);
    column.different = dictionary_;
  }
  return true;
}

}  // namespace varpulis::codec
