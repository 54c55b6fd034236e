// Runs by seed. `--seeds=N` says how many, `--seed=S` the first one, and `--trace` prints all that happens.
#include "sim/chaos.h"

#include <charconv>
#include <cstdio>

#include <gtest/gtest.h>

#include "sim/testing/plans.h"
#include "sim/testing/seeds.h"

namespace varpulis::sim {
namespace {

std::string_view last_lines(std::string_view text, std::size_t count) {
  std::size_t at = text.size();
  for (; count > 0 && at != std::string_view::npos && at > 0; --count) at = text.rfind('\n', at - 1);
  return at == std::string_view::npos ? text : text.substr(at);
}

/// What has led up to the first violation.
std::string story_of(std::uint64_t seed) {
  const std::string trace = run_by_chance({.seed = seed, .is_traced = true}, testing::plans()).trace;
  return std::string(last_lines(std::string_view(trace).substr(0, trace.find('\n', trace.find("VIOLATION"))), 40));
}

TEST(Chaos, violates_nothing) {
  Counts all;
  std::uint64_t failed = 0;
  for (std::uint64_t seed = first_seed; seed < first_seed + seeds; ++seed) {
    const Outcome outcome = run_by_chance({.seed = seed, .is_traced = prints_traces}, testing::plans());
    std::fputs(outcome.trace.c_str(), stdout);
    for (const auto& [what, count] : outcome.counts) all[what] += count;
    if (outcome.violations.empty()) continue;
    const bool tells_story = ++failed == 1 && !prints_traces;
    ADD_FAILURE() << fmt::format("seed {0}: {1}\nrepeat it with: ./dev sim --seed {0}{2}", seed,
                                 outcome.violations.front(), tells_story ? story_of(seed) : "");
  }
  for (const auto& [what, count] : all) fmt::print("{:>10} {}\n", count, what);
  fmt::print("{} seeds from {} on, {} with a violation\n", seeds, first_seed, failed);
}

/// The scenarios know where to look. This shows that chance gets there, too.
TEST(Chaos, finds_that_a_rule_is_missing) {
  constexpr std::uint64_t seeds_max = 10'000;
  for (const Rule rule :
       {Rule::failover_needs_stream, Rule::owner_over_lower_only, Rule::journal_fences_input, Rule::sinks_fence_output,
        Rule::state_remembers_keys, Rule::target_syncs_first, Rule::answers_are_entries, Rule::named_checkpoints_only,
        Rule::outages_hold_timers, Rule::last_checkpoint_has_alerts, Rule::periodic_checkpoints_have_alerts,
        Rule::terms_fence_directory, Rule::workers_respect_terms, Rule::staged_changes_are_finished}) {
    std::uint64_t seed = 1;
    while (seed <= seeds_max && run_by_chance({.seed = seed, .without = rule}, testing::plans()).violations.empty())
      ++seed;
    fmt::print("rule {}: seed {}\n", static_cast<int>(rule), seed);
    EXPECT_LE(seed, seeds_max) << "rule " << static_cast<int>(rule);
  }
}

TEST(Chaos, repeats_a_run_from_its_seed) {
  const auto trace_of = [](std::uint64_t seed) {
    return run_by_chance({.seed = seed, .is_traced = true}, testing::plans()).trace;
  };
  std::string before;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const std::string trace = trace_of(seed);
    EXPECT_TRUE(trace == trace_of(seed)) << "seed " << seed;
    EXPECT_TRUE(trace != std::exchange(before, trace)) << "seed " << seed;
  }
}

}  // namespace
}  // namespace varpulis::sim

int main(int count, char** arguments) {
  ::testing::InitGoogleTest(&count, arguments);
  for (const std::string_view argument : std::span(arguments, static_cast<std::size_t>(count)).subspan(1)) {
    const auto reads = [argument](std::string_view option, std::uint64_t& number) {
      if (!argument.starts_with(option)) return false;
      const char* const end = argument.data() + argument.size();
      const std::from_chars_result read = std::from_chars(argument.data() + option.size(), end, number);
      return read.ec == std::errc() && read.ptr == end;
    };
    if (argument == "--trace") {
      varpulis::sim::prints_traces = true;
    } else if (!reads("--seed=", varpulis::sim::first_seed) && !reads("--seeds=", varpulis::sim::seeds)) {
      fmt::print(stderr, "expected --seeds=N, --seed=S or --trace, found {}\n", argument);
      return 2;
    }
  }
  return RUN_ALL_TESTS();
}
