#pragma once
#include <string_view>

#include "base/result.h"
#include "letters/letter.h"

namespace varpulis::letters {

/// The letter with another record, in one line. Errors: it is a row for a connector, and the record no JSON object.
[[nodiscard]] Result<Letter> mended(Letter letter, std::string_view record);

}  // namespace varpulis::letters
