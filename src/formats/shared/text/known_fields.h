#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "data/epoch_builder.h"

namespace varpulis::codec {

/// Where the values of lines go that are laid out alike. Their rows mostly name the same fields, by names that lie in the same place, so that two
/// addresses tell the column of a value.
class KnownFields {
 public:
  /// Null: rows are written elsewhere since, or were never written.
  [[nodiscard]] data::TypeBuilder* type() const { return type_; }
  void set_type(data::TypeBuilder& type, std::size_t values) {
    type_ = &type;
    predicted_.assign(values, nullptr);
    values_read_ = static_cast<std::uint32_t>(values);
  }
  void forget_type() { type_ = nullptr; }

  /// Calls `write(column, i)` for each value that the program reads. `name_of(i)` points to the name of its field, or
  /// is null where it is none.
  template <class NameOf, class Write>
  void write_row(NameOf name_of, Write write) {
    bool is_as_predicted = true;
    std::uint32_t read = 0;
    for (std::uint32_t i = 0; i < values_read_; ++i) {
      const std::string* const name = name_of(i);
      if (name == nullptr) continue;
      const std::string_view predicted = type_->predicted();
      data::ColumnBuilder* column = nullptr;
      if (predicted.data() == predicted_[i] && predicted.data() != nullptr) [[likely]] {
        column = type_->predicted_field();
      } else {
        is_as_predicted = false;
        predicted_[i] = predicted == *name ? predicted.data() : nullptr;
        column = type_->field(*name);
      }
      if (column == nullptr) continue;
      write(*column, i);
      read = i + 1;
    }
    if (is_as_predicted) values_read_ = read;
  }

 private:
  data::TypeBuilder* type_ = nullptr;
  std::vector<const char*> predicted_;  // TypeBuilder::predicted() for each value, where it was right
  std::uint32_t values_read_ = 0;       // behind these none is read
};

}  // namespace varpulis::codec
