#pragma once
#include <string_view>
#include <vector>

#include "vpl/ast.h"

namespace varpulis::sema {

/// A place of a program that gives another result than in an earlier release, because the earlier one was wrong.
struct ChangedResult {
  SourceSpan at;
  std::string_view text;  // what is different, for people
  std::string_view since = "0.2";
};

/// The places, in the order of the text, that a reader of docs/upgrading.md should look at. Goes by the syntax alone: it may name a place where
/// the events at hand make no difference.
[[nodiscard]] std::vector<ChangedResult> changed_results(const vpl::Program& program);

}  // namespace varpulis::sema
