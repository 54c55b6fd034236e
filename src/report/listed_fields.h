#pragma once
#include <optional>
#include <string_view>

#include "data/value.h"

namespace varpulis::report {

/// The fields that `.alert` lists where it has no message, `{"n": Int(24), "user": Str("ann")}`, as far as a page needs
/// them: times, durations, and texts for all else. None: the message is no such list.
[[nodiscard]] std::optional<data::Map> listed_fields(std::string_view message);

}  // namespace varpulis::report
