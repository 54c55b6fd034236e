#pragma once
// `_spark_metadata`: the files that a streaming query of Spark has committed.
#include <set>
#include <string>

#include "base/result.h"

namespace varpulis::formats::delta {

/// Checks the first line of a file of spark_log_files().
[[nodiscard]] Result<void> check_spark_version(std::string_view line);
/// Applies any other line to `uris`, the decoded locations at which the files were written.
[[nodiscard]] Result<void> apply_spark_entry(std::string_view line, std::set<std::string>& uris);

}  // namespace varpulis::formats::delta
