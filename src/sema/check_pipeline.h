#pragma once
#include <span>

#include "sema/analysis.h"

namespace varpulis::sema {

struct PipelineFacts {
  const vpl::StreamDeclaration& stream;
  std::span<const vpl::Call* const> calls;
  bool is_pattern = false;
  bool is_join = false;
  bool is_over_table = false;  // its `.aggregate` describes the rows of a table
};

/// Rules about which operators a stream may have, in which order and how often.
void check_pipeline(Analysis& analysis, const PipelineFacts& facts);

}  // namespace varpulis::sema
