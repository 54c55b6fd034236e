#pragma once
// Zones by the short names that logs and `date` write: `CEST`, `PST`.
#include <optional>
#include <string>
#include <string_view>

#include "base/written_time.h"

namespace varpulis::codec {

struct ZoneName {
  std::string_view name;
  std::string_view offset;  // `+0200`; empty: several zones are called so, as India's, Israel's and Ireland's `IST`
};

/// The zone that is called by this word, in capitals; null: none.
[[nodiscard]] const ZoneName* find_zone_name(std::string_view word);

struct ZonedText {
  std::string text;  // with the offset in the place of the name
  const ZoneName* zone = nullptr;
};
/// No result when no word of the text names a zone.
[[nodiscard]] std::optional<ZonedText> with_zone_offset(std::string_view text);

/// As read_written_time(), which takes no such names.
[[nodiscard]] std::optional<WrittenTime> read_with_zone_name(std::string_view text);

}  // namespace varpulis::codec
