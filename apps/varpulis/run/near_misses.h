#pragma once
#include "report/alert_page.h"
#include "whynot/question.h"

namespace varpulis::app {

/// Asks of each rule with a pattern what nearly matched, and tells it to the page. Takes several passes over the input for each, so that of much input
/// nothing is asked, which the page says; so it does where the input could not be read again. `found`: what the run found; `plan`: the program's.
void add_near_misses(const whynot::Case& of, const plan::Plan& plan, const report::AlertLog& found, report::AlertPageFacts& facts);

}  // namespace varpulis::app
