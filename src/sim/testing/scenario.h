#pragma once
// A story that ends well, and does not when a rule is taken away.
#include <gmock/gmock.h>

#include "sim/testing/story.h"

namespace varpulis::sim::testing {

struct Scenario {
  Rule rule;
  bool is_replicated = true, writes_to_table = true;
  const char* violation = "";  // without the rule; a regular expression
  std::size_t coordinators = 1, operations_max = 128;
};

/// With several seeds, so that neither end hangs on the luck of one.
inline void expect_rule_to_matter(const Scenario& scenario, const std::function<void(Story& story)>& tell) {
  const auto violations = [&](const World::Options& options) {
    // A directory that is wrong about where the state lies is what the first rule is about.
    const bool is_replicated = scenario.is_replicated || options.without == Rule::failover_needs_stream;
    Story story(options, is_replicated, scenario.writes_to_table,
                {.workers = 2, .coordinators = scenario.coordinators, .operations_max = scenario.operations_max});
    tell(story);
    return story.cluster.finish().violations;
  };
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    EXPECT_THAT(violations({.seed = seed}), ::testing::IsEmpty()) << "seed " << seed;
    const std::vector<std::string> without = violations({.seed = seed, .without = scenario.rule});
    EXPECT_THAT(without, ::testing::Contains(::testing::ContainsRegex(scenario.violation))) << "seed " << seed;
    if (seed == 1 && !without.empty()) fmt::print("without the rule: {}\n", without.front());
  }
}

}  // namespace varpulis::sim::testing
