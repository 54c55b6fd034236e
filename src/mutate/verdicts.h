#pragma once
// Runs the tests on each mutation.
#include <functional>
#include <vector>

#include "coverage/coverage.h"
#include "mutate/mutation.h"

namespace varpulis::mutate {

struct Choice {
  std::size_t count = SIZE_MAX;  // so many of those that compile, at random
  std::uint64_t seed = 0;
};

struct Verdicts {
  std::size_t noticed = 0;          // a test failed
  std::vector<Mutation> unnoticed;  // the likeliest mistakes first
  std::size_t refused = 0;          // by the compiler: they say nothing about tests
  std::size_t not_tried = 0;        // beyond Choice::count

  [[nodiscard]] coverage::Share share() const { return {.reached = noticed, .all = noticed + unnoticed.size()}; }
};

/// Requires that all tests pass. A mutation costs a run of each test of its text, up to the first that fails.
/// `goes_on` is told how many are done and how many there are; after a no the result is incomplete.
[[nodiscard]] Verdicts try_mutations(const coverage::Suite& suite, const Choice& choice,
                                     const std::function<bool(std::size_t done, std::size_t all)>& goes_on);

}  // namespace varpulis::mutate
