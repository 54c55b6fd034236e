#pragma once
#include "formats/shared/log/log_format.h"

namespace varpulis::formats {

/// Adds the pairs of a line that consists of nothing else. False: it is not logfmt.
[[nodiscard]] bool read_if_logfmt(std::string_view line, codec::LogRecord& record);

}  // namespace varpulis::formats
