#pragma once
#include <span>

#include "input/reader.h"

namespace varpulis::codec {

/// Sets TableOptions::time_column for the files of each event type, from the largest one in which a time is detected.
void share_time_column(std::span<ReaderOptions* const> files);

}  // namespace varpulis::codec
