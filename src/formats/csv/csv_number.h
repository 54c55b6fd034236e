#pragma once
// Numbers in the cells of a CSV as spreadsheets and people write them.
#include <optional>
#include <string_view>

#include "codec/number.h"

namespace varpulis::codec {

/// What the numbers of a column look like.
enum class DecimalMark : std::uint8_t {
  open,   // not told: whole numbers so far, in a file where a comma may be the decimal mark
  point,  // `1234.5`, `1,234.5`
  comma   // `1234,5`, `1.234,5`
};

/// A number in plain spelling (number.h), but not what looks like one and is a name: `007` would lose its zeros, an integer beyond 64 bits
/// its last digits.
[[nodiscard]] std::optional<Number> plain_cell_number(std::string_view text);

/// A number whose decimal mark is `decimal`, `.` or `,`. The other of the two, blanks or apostrophes may stand between thousands; the minus
/// may be the typographic one. No result for names that look like numbers, as above.
[[nodiscard]] std::optional<Number> local_cell_number(std::string_view text, char decimal);

/// Digits, `e` and digits, as hashes and part numbers may be: `12e4`. Programs that write numbers put a point or a sign there.
[[nodiscard]] bool is_bare_exponent(std::string_view text);

}  // namespace varpulis::codec
