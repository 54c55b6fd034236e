#pragma once
#include <string>
#include <vector>

#include "compare/comparison.h"

namespace varpulis::compare {

/// One file of well-formed XML and HTML that loads nothing: the changes, and the first `listed_max` alerts of each fate.
/// `inputs`: as the user named them.
[[nodiscard]] std::string render_page(const Comparison& comparison, const std::vector<std::string>& inputs,
                                      std::size_t listed_max);

}  // namespace varpulis::compare
