#pragma once
// One decoded field on its way to a column. Scalars need no allocation.
#include <bit>
#include <span>
#include <string>

#include "data/value.h"
#include "formats/shared/schema/cursor.h"

namespace varpulis::schema {

struct Cell {
  /// A `wide` integer and a `time` become typed texts. `seconds` is a float, unless the program reads a duration.
  enum class Kind : std::uint8_t { missing, null, boolean, integer, real, text, wide, time, seconds, value };

  void set_boolean(bool truth) { set(Kind::boolean, truth ? 1 : 0); }
  void set_integer(std::int64_t number) { set(Kind::integer, static_cast<std::uint64_t>(number)); }
  void set_real(double number) { set(Kind::real, std::bit_cast<std::uint64_t>(number)); }
  void set_unsigned(std::uint64_t number) { set(number > INT64_MAX ? Kind::wide : Kind::integer, number); }
  /// `view` points into the record or the schema.
  void set_text(std::string_view view) {
    kind = Kind::text;
    text = view;
  }
  void set_value(data::Value any) {
    kind = Kind::value;
    value = std::move(any);
  }
  void set(Kind new_kind, std::uint64_t new_bits) {
    kind = new_kind;
    bits = new_bits;
  }
  [[nodiscard]] data::Value to_value() const;

  Kind kind = Kind::missing;
  bool is_wanted = true;  // false: the field is validated, and the cell is unspecified
  std::uint64_t bits = 0;
  std::string_view text = {};
  data::Value value = {};
};

/// Without the missing cells.
[[nodiscard]] data::Map map_of(std::span<const std::string> names, std::span<const Cell> cells);
/// Sets an entry. A map keeps one more than an event may have, so that the JSON decoder reports the truncation.
void set_entry(data::Map& map, std::string_view key, data::Value value);

}  // namespace varpulis::schema
