#pragma once
// Predicate pushdown for a table that is the entire input: numeric conditions are evaluated on its Arrow buffers, and
// rows that can only be counted are not converted. The remaining rows get consecutive positions, so the program must
// not observe positions, and its state must not be saved.
#include "engine/engine.h"
#include "input/reader.h"

namespace varpulis::c_api {

struct SkippedRows {
  std::uint64_t count = 0;
  std::vector<std::string> streams;  // whose first operators would have received them

  void add_to(engine::Statistics& statistics) const;
};

/// Reads `options.table.file`, which must keep all its batches. Skips rows if the plan and the table allow it.
/// `skipped` outlives the reader.
[[nodiscard]] Result<std::unique_ptr<codec::EventReader>> open_with_pushdown(codec::ReaderOptions options,
                                                                             const plan::Plan& plan,
                                                                             SkippedRows& skipped);

}  // namespace varpulis::c_api
