#include "hosting/memory_budget.h"

#include <gtest/gtest.h>

#include "engine/engine.h"

namespace varpulis::hosting {
namespace {

constexpr std::uint64_t mb = std::uint64_t{1} << 20U;

struct TenantLimit : testing::Test {
  static std::uint64_t nothing() { return 0; }

  MemoryBudget budget{{.program = 100 * mb, .tenant = 40 * mb}, {.used = nothing, .trim = nothing}};
  int wakes = 0;
  MemoryBudget::Account first{budget, "one", [this] { ++wakes; }}, second{budget, "one", [] {}};
  MemoryBudget::Account stranger{budget, "other", [] {}};
};

TEST_F(TenantLimit, stops_the_largest_also_when_it_had_noted_less) {
  stranger.note(39 * mb, {});
  first.note(23 * mb, {});
  second.note(24 * mb, {});
  second.answer();
  EXPECT_EQ(budget.stopped(), 0U);
  EXPECT_TRUE(first.is_asked());
  EXPECT_EQ(wakes, 1);
  EXPECT_FALSE(stranger.is_asked());
  first.note(32 * mb, {});
  first.answer();
  EXPECT_FALSE(first.verdict().ok());
  EXPECT_EQ(budget.stopped(), 1U);
}

TEST_F(TenantLimit, warns_the_largest_at_80_percent) {
  first.note(20 * mb, {});
  second.note(11 * mb, {});
  EXPECT_FALSE(first.pressure({}, 0));
  second.note(12 * mb, {});
  EXPECT_EQ(first.pressure({}, 0).value_or(MemoryPressure()).used_bytes, 32 * mb);
  EXPECT_FALSE(second.pressure({}, 0));
  EXPECT_FALSE(stranger.pressure({}, 0));
}

TEST(ServerLimit, warns_before_the_share_at_which_it_stops_a_pipeline) {
  std::uint64_t used = 550 * mb;
  const auto measure = [&] { return used; };
  MemoryBudget budget({.server = 1000 * mb}, {.used = measure, .trim = measure});
  MemoryBudget::Account larger(budget, "one", [] {}), smaller(budget, "other", [] {});
  larger.note(300 * mb, {});
  smaller.note(200 * mb, {});
  EXPECT_FALSE(larger.pressure({}, 0));
  used = 570 * mb;
  EXPECT_EQ(larger.pressure({}, 0).value_or(MemoryPressure()).limit_bytes, 700 * mb);
  EXPECT_FALSE(smaller.pressure({}, 0));
}

struct OneBudget : testing::Test {
  std::uint64_t used = 100 * mb;
  std::function<std::uint64_t()> measure = [this] { return used; };
  MemoryBudget budget{{.server = 1000 * mb}, {.used = measure, .trim = measure}};
  MemoryBudget::Account first{budget, "one", [] {}}, second{budget, "other", [] {}};
};

TEST_F(OneBudget, saves_in_turn_and_stops_nothing_for_a_snapshot) {
  used = 500 * mb;
  first.note(400 * mb, {});
  EXPECT_EQ(first.claim_in_turn(500 * mb, 0), 300 * mb);
  EXPECT_EQ(second.claim_in_turn(500 * mb, 0), std::nullopt);
  first.release();
  used = 810 * mb;
  EXPECT_EQ(second.claim_in_turn(500 * mb, 0), 0U);
  EXPECT_EQ(budget.stopped(), 0U);
}

TEST_F(OneBudget, stops_a_pipeline_only_if_states_fill_the_process) {
  first.note(300 * mb, {});
  used = 900 * mb;
  budget.look();
  EXPECT_TRUE(first.verdict().ok());
  first.note(500 * mb, {});
  ASSERT_FALSE(first.verdict().ok());
  first.close();
  second.note_buffers(250 * mb);
  second.note(500 * mb, {});
  EXPECT_TRUE(second.verdict().ok());
}

TEST_F(OneBudget, divides_buffers_and_reduces_them_under_pressure) {
  std::list<MemoryBudget::Account> accounts;
  std::uint64_t prefetch = 0;
  for (int i = 0; i < 20; ++i) {
    accounts.emplace_back(budget, "one", [] {}).open_buffers();
    prefetch += accounts.back().prefetch_bytes();
  }
  EXPECT_LE(prefetch + 20 * (budget.intake_bytes() + 3 * budget.sink_bytes()), 400 * mb);
  EXPECT_EQ(budget.intake_bytes(), 5 * mb);
  used = 650 * mb;
  EXPECT_EQ(budget.intake_bytes(), mb);
  used = 100 * mb;
  accounts.clear();
  EXPECT_EQ(budget.intake_bytes(), 100 * mb);
}

TEST(StreamGrowth, follows_the_recent_rate) {
  StreamGrowth growth;
  const auto rate = [&](std::int64_t seconds, std::uint64_t bytes) {
    engine::Statistics statistics;
    statistics.streams.emplace_back().state.bytes = bytes;
    return growth.observe(statistics, seconds * ns_per_s).growth_bytes_per_minute;
  };
  EXPECT_EQ(rate(0, 1000), 0);
  EXPECT_EQ(rate(30, 1100), 200);
  EXPECT_EQ(rate(60, 1500), 500);
  EXPECT_EQ(rate(120, 1400), -100);
}

TEST_F(TenantLimit, stops_none_when_the_answers_fit_and_asks_again_the_next_time) {
  first.note(23 * mb, {});
  second.note(24 * mb, {});
  first.note(10 * mb, {});
  first.answer();
  second.answer();
  second.note(31 * mb, {});
  EXPECT_EQ(budget.stopped(), 0U);
  first.answer();
  second.answer();
  EXPECT_FALSE(second.verdict().ok());
}

TEST_F(TenantLimit, does_not_wait_for_a_program_that_has_ended) {
  MemoryBudget::Account third(budget, "one", [] {});
  third.note(mb, {});
  first.note(23 * mb, {});
  second.note(24 * mb, {});
  first.answer();
  second.answer();
  EXPECT_EQ(budget.stopped(), 0U);
  third.close();
  EXPECT_FALSE(second.verdict().ok());
}

TEST_F(TenantLimit, stops_an_only_program_at_once) {
  first.note(41 * mb, {});
  EXPECT_FALSE(first.verdict().ok());
}

}  // namespace
}  // namespace varpulis::hosting
