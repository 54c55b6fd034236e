#pragma once
// Under `.selection(any)`, equalities often give the events of a match one key, although not in one field. The search
// then needs only the events that have the key of the completing one.
#include <span>

#include "catalog/pattern.h"
#include "pattern/program.h"

namespace varpulis::ops {

/// How the key of a step is computed from one of its events.
struct StepLink {
  std::uint32_t step = 0;
  catalog::ExpressionPtr expression;  // null: the key is the only field
  /// Where the expression reads a field of the event: under a name, or in a captured slot.
  struct Read {
    std::string field;
    std::string name = {};
    std::uint32_t slot = pattern::none;
  };
  std::vector<Read> reads;
};

/// The steps whose key must equal that of the last step, and that step. Empty: there are none. It considers the
/// conditions of the program, and the `filters` that directly follow the pattern.
[[nodiscard]] std::vector<StepLink> find_links(const catalog::PatternDescription& pattern,
                                               const pattern::Program& program,
                                               std::span<const catalog::ExpressionPtr> key_columns,
                                               std::span<const catalog::ExpressionPtr> filters);

}  // namespace varpulis::ops
