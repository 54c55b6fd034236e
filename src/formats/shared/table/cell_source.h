#pragma once
#include "data/column_builder.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::codec {

/// Copies single values of a column, which must outlive its use. A merge of many files takes a row from each in turn.
/// ColumnBuilder::append() would then miss the cache all over each Column, and search the owners of all files.
class CellSource {
 public:
  CellSource() = default;
  explicit CellSource(const data::Column& column) : values_(&column) {
    if (!column.complete()) return;
    if (column.kind == data::ColumnKind::text) {
      form_ = Form::texts;
      values_ = column.texts.data();
    } else if (column.kind == data::ColumnKind::number && column.numbers != data::Numbers::mixed) {
      form_ = column.numbers == data::Numbers::reals ? Form::reals : Form::integers;
      values_ = column.words.data();
    }
  }

  void copy(std::size_t index, data::ColumnBuilder& to, std::size_t row) const {
    switch (form_) {
      case Form::integers: to.integer(row, load_element<std::int64_t>(values_, index)); return;
      case Form::reals: to.real(row, load_element<double>(values_, index)); return;
      case Form::texts: to.text(row, static_cast<const data::TextView*>(values_)[index].view()); return;
      case Form::column: break;
    }
    const auto& column = *static_cast<const data::Column*>(values_);
    if (column.kind == data::ColumnKind::text && !column.is_absent(index)) to.text(row, column.texts[index].view());
    else to.value(row, column.value(index));
  }

 private:
  enum class Form : std::uint8_t { column, integers, reals, texts };
  const void* values_ = nullptr;
  Form form_ = Form::column;
};

}  // namespace varpulis::codec
