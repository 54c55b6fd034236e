#include "scenario/wording.h"

#include <gtest/gtest.h>

#include "scenario/released_phrases.h"

namespace varpulis::scenario {
namespace {

TEST(ReleasedWording, phrases_do_not_interfere_with_each_other) {
  for (const ReleasedPhrase& phrase : released_phrases) {
    EXPECT_EQ(in_current_wording("S: " + std::string(phrase.released)), "S: " + std::string(phrase.current));
  }
}

TEST(ReleasedWording, plan_outline_ignores_the_note_on_deadlines) {
  EXPECT_EQ(plan_outline("stream S\ndeadlines one by one: S\n"), "stream S\n");
  EXPECT_EQ(plan_outline("stream S\ndeadlines run one at a time: S\n"), "stream S\n");
  EXPECT_EQ(plan_outline("stream S\nshared timeline: S\n"), "stream S\n");
}

TEST(ReleasedWording, plan_outline_ignores_the_longest_wait) {
  EXPECT_EQ(plan_outline("stream S\n  longest wait: 1m\n  feeds T\n"), plan_outline("stream S\n  feeds T\n"));
}

}  // namespace
}  // namespace varpulis::scenario
