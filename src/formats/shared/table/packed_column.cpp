#include "formats/shared/table/packed_column.h"

#include "data/column_builder.h"
#include "formats/shared/table/packed_row.h"

namespace varpulis::codec {
namespace {

struct PackedColumnHeader {
  data::ColumnKind kind = data::ColumnKind::dynamic;  // dynamic: packed cells follow
  data::Numbers numbers = data::Numbers::integers;
  bool has_nulls = false;
};

template <typename T>
void pack_elements(std::string& out, const T* elements, std::size_t count) {
  out.append(reinterpret_cast<const char*>(elements), count * sizeof(T));
}

template <typename T>
void unpack_elements(std::string_view& bytes, T* elements, std::size_t count) {
  bytes.remove_prefix(bytes.copy(reinterpret_cast<char*>(elements), count * sizeof(T)));
}

/// The views of long strings have stale addresses until here.
void unpack_long_texts(std::string_view& bytes, data::Column& column) {
  std::size_t size = 0;
  for (const data::TextView& text : column.texts) size += text.is_inline() ? 0 : text.size();
  if (size == 0) return;
  const auto owner = std::make_shared<const std::string>(bytes.substr(0, size));
  bytes.remove_prefix(size);
  column.owners.push_back(owner);
  std::string_view rest = *owner;
  for (data::TextView& text : column.texts) {
    if (text.is_inline()) continue;
    text = data::TextView(rest.substr(0, text.size()));
    rest.remove_prefix(text.size());
  }
}

}  // namespace

void pack_column(std::string& out, const data::Column& column, std::size_t begin, std::size_t count) {
  const bool is_flat = column.all_present() && column.kind != data::ColumnKind::dynamic &&
                       column.kind != data::ColumnKind::boolean && column.numbers != data::Numbers::mixed;
  const PackedColumnHeader header{.kind = is_flat ? column.kind : data::ColumnKind::dynamic,
                                  .numbers = column.numbers,
                                  .has_nulls = !column.no_nulls()};
  pack_elements(out, &header, 1);
  const std::size_t end = begin + count;
  if (!is_flat) {
    for (std::size_t row = begin; row < end; ++row) pack_cell(out, column.value(row));
    return;
  }
  for (std::size_t row = begin; header.has_nulls && row < end; ++row) out += column.is_null(row) ? '1' : '0';
  if (column.kind != data::ColumnKind::text) {
    pack_elements(out, column.words.data() + begin, count);
    return;
  }
  pack_elements(out, column.texts.data() + begin, count);
  for (std::size_t row = begin; row < end; ++row) {
    if (!column.texts[row].is_inline()) out += column.texts[row].view();
  }
}

data::ColumnPtr unpack_column(std::string_view& bytes, std::size_t count) {
  PackedColumnHeader header;
  unpack_elements(bytes, &header, 1);
  if (header.kind == data::ColumnKind::dynamic) {
    data::ColumnBuilder builder;
    for (std::size_t row = 0; row < count; ++row) builder.value(row, unpack_cell(bytes));
    return builder.finish(count);
  }
  auto column = std::make_shared<data::Column>();
  column->kind = header.kind;
  column->numbers = header.numbers;
  column->rows = static_cast<std::uint32_t>(count);
  if (header.has_nulls) {
    for (const char flag : bytes.substr(0, count)) column->nulls.push_back(flag == '1');
    bytes.remove_prefix(count);
    if (!column->nulls.any()) column->nulls.clear();
  }
  if (header.kind == data::ColumnKind::text) {
    unpack_elements(bytes, data::extend(column->texts, count), count);
    unpack_long_texts(bytes, *column);
  } else {
    unpack_elements(bytes, data::extend(column->words, count), count);
  }
  return column;
}

}  // namespace varpulis::codec
