#pragma once
#include "catalog/pattern.h"
#include "whynot/answer.h"

namespace varpulis::whynot {

/// Sorts the partial matches, stopped matches and stops of an answer, nearest miss first, and chooses
/// Answer::nearest_miss. `pattern` is null for a rule without one.
void rank_misses(Answer& answer, const catalog::PatternDescription* pattern);

}  // namespace varpulis::whynot
