#pragma once
// Selects, by their names, the files of a log that give the latest state of a table.
#include <span>
#include <string>
#include <vector>

#include "base/result.h"

namespace varpulis::formats::delta {

/// The parts of the last complete checkpoint, then the later commits in order. Errors: a gap, or a V2 checkpoint.
[[nodiscard]] Result<std::vector<std::string>> delta_log_files(std::span<const std::string> names);
/// The last `.compact` file, then the later batches in order. Errors: a gap.
[[nodiscard]] Result<std::vector<std::string>> spark_log_files(std::span<const std::string> names);

}  // namespace varpulis::formats::delta
