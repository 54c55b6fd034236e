#pragma once
// `_spark_metadata`: the files that a streaming query of Spark has committed.
#include <set>
#include <string>

#include "base/result.h"

namespace varpulis::formats::delta {

/// Applies one file of spark_log_files() to `uris`, the decoded locations at which the files were written.
[[nodiscard]] Result<void> apply_spark_batch(std::string_view lines, std::set<std::string>& uris);

}  // namespace varpulis::formats::delta
