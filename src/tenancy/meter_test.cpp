#include "tenancy/meter.h"

#include <thread>

#include "tenancy/testing/samples.h"

namespace varpulis::tenancy {
namespace {

using testing::march;
using testing::second;
using Answer = Admission::Answer;

constexpr std::int64_t month_of_march = 56 * 12 + 2;
constexpr std::int64_t april = march + 30 * 86'400 * second;

class MeterTest : public ::testing::Test {
 protected:
  MeterTest() : directory_(Directory::open("").value()) {}

  std::string add_tenant(const Quota& quota) {
    const Made made = make_tenant("Plant", "", quota, march, chance_);
    EXPECT_TRUE(directory_->apply_and_wait(made.command));
    return made.id;
  }

  Chance chance_ = testing::chance_of(1);
  std::unique_ptr<Directory> directory_;
};

TEST_F(MeterTest, takes_a_seconds_worth_at_once_and_says_how_long_the_rest_waits) {
  const std::string plant = add_tenant({.events_per_second_max = 100});
  Meter meter(*directory_);
  EXPECT_EQ(meter.take(plant, 60, {.now = 5, .date = march}).answer, Answer::taken);
  EXPECT_EQ(meter.take(plant, 40, {.now = 5, .date = march}).answer, Answer::taken);
  const Admission refused = meter.take(plant, 10, {.now = 5, .date = march});
  EXPECT_EQ(refused.answer, Answer::too_fast);
  EXPECT_EQ(refused.wait_ns, second / 10);
  EXPECT_EQ(meter.take(plant, 10, {.now = 5 + refused.wait_ns - 1, .date = march}).answer, Answer::too_fast);
  EXPECT_EQ(meter.take(plant, 10, {.now = 5 + refused.wait_ns, .date = march}).answer, Answer::taken);
  EXPECT_EQ(meter.usage(plant, march), 110U);
}

TEST_F(MeterTest, takes_a_large_batch_when_the_tenant_was_quiet_and_makes_the_next_one_wait) {
  const std::string plant = add_tenant({.events_per_second_max = 100});
  Meter meter(*directory_);
  EXPECT_EQ(meter.take(plant, 1, {.now = 0, .date = march}).answer, Answer::taken);
  EXPECT_EQ(meter.take(plant, 500, {.now = 0, .date = march}).wait_ns, second / 100);
  EXPECT_EQ(meter.take(plant, 500, {.now = second, .date = march}).answer, Answer::taken);
  EXPECT_EQ(meter.take(plant, 1, {.now = second, .date = march}).wait_ns, 4 * second + second / 100);
}

TEST_F(MeterTest, follows_a_quota_that_changes) {
  const std::string plant = add_tenant({.events_per_second_max = 1});
  Meter meter(*directory_);
  EXPECT_EQ(meter.take(plant, 1, {.now = 0, .date = march}).answer, Answer::taken);
  EXPECT_EQ(meter.take(plant, 1, {.now = 0, .date = march}).answer, Answer::too_fast);
  ASSERT_TRUE(directory_->apply_and_wait(ChangeTenant{.id = plant, .quota = Quota{}}));
  EXPECT_EQ(meter.take(plant, 1'000'000'000'000, {.now = 0, .date = march}).answer, Answer::taken);
  EXPECT_EQ(meter.take("nobody", 1, {}).answer, Answer::no_tenant);
}

TEST_F(MeterTest, warns_from_80_percent_of_a_month_and_refuses_what_is_beyond_it) {
  const std::string plant = add_tenant({.events_per_month_max = 1000});
  Meter meter(*directory_);
  EXPECT_FALSE(meter.take(plant, 799, {.date = march}).is_near_limit);
  EXPECT_TRUE(meter.take(plant, 1, {.date = march}).is_near_limit);
  const Admission refused = meter.take(plant, 201, {.date = march});
  EXPECT_EQ(refused.answer, Answer::month_is_used_up);
  EXPECT_EQ(march + refused.wait_ns, april - 9 * 3600 * second);
  EXPECT_EQ(meter.take(plant, 200, {.date = march}).answer, Answer::taken);
  EXPECT_EQ(meter.take(plant, 1, {.date = march + refused.wait_ns - 1}).answer, Answer::month_is_used_up);
  EXPECT_EQ(meter.take(plant, 1, {.date = march + refused.wait_ns}).answer, Answer::taken);
  EXPECT_EQ(meter.usage(plant, march), 1000U);
  EXPECT_EQ(meter.usage(plant, april), 1U);
}

TEST_F(MeterTest, counts_what_is_in_already_and_says_how_long_to_take_no_more) {
  const std::string plant = add_tenant({.events_per_second_max = 100, .events_per_month_max = 1000});
  Meter meter(*directory_);
  EXPECT_EQ(meter.count(plant, 90, {.now = 0, .date = march}).answer, Answer::taken);
  const Admission admission = meter.count(plant, 30, {.now = 0, .date = march});
  EXPECT_EQ(admission.answer, Answer::too_fast);
  EXPECT_EQ(admission.wait_ns, 3 * second / 10);
  // Others find a tenth of a second's worth by then.
  EXPECT_EQ(meter.take(plant, 11, {.now = admission.wait_ns, .date = march}).answer, Answer::too_fast);
  EXPECT_EQ(meter.take(plant, 10, {.now = admission.wait_ns, .date = march}).answer, Answer::taken);
  EXPECT_EQ(meter.count(plant, 0, {.now = admission.wait_ns, .date = march}).answer, Answer::taken);
  EXPECT_EQ(meter.count(plant, 900, {.now = second, .date = march}).answer, Answer::month_is_used_up);
  EXPECT_EQ(meter.count(plant, 0, {.now = 100 * second, .date = march}).answer, Answer::month_is_used_up);
  EXPECT_EQ(meter.usage(plant, march), 1030U);
}

TEST_F(MeterTest, goes_on_with_what_was_saved) {
  const std::string plant = add_tenant({.events_per_month_max = 1000}), gone = add_tenant({});
  {
    Meter meter(*directory_);
    EXPECT_EQ(meter.take(plant, 300, {.date = march}).answer, Answer::taken);
    ASSERT_TRUE(meter.flush());
    EXPECT_EQ(meter.take(plant, 400, {.date = march}).answer, Answer::taken);
    EXPECT_EQ(meter.take(plant, 5, {.date = april}).answer, Answer::taken);
    EXPECT_EQ(meter.take(gone, 1, {.date = march}).answer, Answer::taken);
    ASSERT_TRUE(directory_->apply_and_wait(RemoveTenant{gone}));
    EXPECT_EQ(directory_->events_of(plant, month_of_march), 300U);
    ASSERT_TRUE(meter.flush());
    ASSERT_TRUE(meter.flush());
    EXPECT_EQ(meter.usage(plant, march), 700U);
  }
  EXPECT_EQ(directory_->events_of(plant, month_of_march), 700U);
  EXPECT_EQ(directory_->events_of(plant, month_of_march + 1), 5U);
  EXPECT_EQ(directory_->events_of(gone, month_of_march), 0U);
  Meter meter(*directory_);
  EXPECT_EQ(meter.usage(plant, march), 700U);
  EXPECT_EQ(meter.take(plant, 301, {.date = march}).answer, Answer::month_is_used_up);
}

TEST_F(MeterTest, counts_every_event_of_many_threads_while_it_is_saved) {
  const std::string plant = add_tenant({}), other = add_tenant({});
  Meter meter(*directory_);
  std::vector<std::thread> threads;
  for (int thread = 0; thread < 4; ++thread) {
    threads.emplace_back([&] {
      for (int i = 0; i < 5000; ++i) {
        (void)meter.take(plant, 2, {.date = march});
        (void)meter.take(other, 1, {.date = i % 2 == 0 ? march : april});
      }
    });
  }
  for (int i = 0; i < 50; ++i) EXPECT_TRUE(meter.flush());
  for (std::thread& thread : threads) thread.join();
  EXPECT_TRUE(meter.flush());
  EXPECT_EQ(directory_->events_of(plant, month_of_march), 40'000U);
  EXPECT_EQ(directory_->events_of(other, month_of_march), 10'000U);
  EXPECT_EQ(directory_->events_of(other, month_of_march + 1), 10'000U);
  EXPECT_EQ(meter.usage(plant, march), 40'000U);
}

TEST_F(MeterTest, keeps_the_newest_months) {
  const std::string plant = add_tenant({});
  for (std::int64_t month = 1; month <= 40; ++month) {
    ASSERT_TRUE(directory_->apply_and_wait(AddUsage{{{.tenant = plant, .month = month, .events = 1}}}));
  }
  EXPECT_EQ(directory_->events_of(plant, 4), 0U);
  EXPECT_EQ(directory_->events_of(plant, 5), 1U);
  EXPECT_EQ(directory_->events_of(plant, 40), 1U);
}

}  // namespace
}  // namespace varpulis::tenancy
