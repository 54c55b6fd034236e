#include "cluster/worker/allowances.h"

#include <gtest/gtest.h>

namespace varpulis::cluster {
namespace {

TEST(Allowances, only_count_the_events_of_a_tenant_without_a_share) {
  Allowances allowances;
  EXPECT_EQ(allowances.allow("t", 1'000'000, 0).wait_ns, 0);
  EXPECT_EQ(allowances.allow("t", 1, 0).events_max, SIZE_MAX);
  EXPECT_EQ(allowances.events().at("t"), 1'000'001U);
}

TEST(Allowances, let_a_tenant_wait_until_its_debt_is_paid_also_over_new_shares) {
  Allowances allowances;
  const std::vector<Share> shares{{.tenant = "t", .events_per_second = 100}};
  allowances.set(shares, 0);
  EXPECT_EQ(allowances.allow("t", 50, 0).wait_ns, ns_per_s / 2);
  allowances.set(shares, ns_per_s / 4);
  EXPECT_EQ(allowances.allow("t", 0, ns_per_s / 4).wait_ns, ns_per_s / 4);
  EXPECT_EQ(allowances.allow("t", 0, ns_per_s / 2).wait_ns, 0);
}

TEST(Allowances, save_up_one_second_at_most) {
  Allowances allowances;
  allowances.set({{.tenant = "t", .events_per_second = 100}}, 0);
  EXPECT_EQ(allowances.allow("t", 100, ns_per_hour).wait_ns, 0);
  EXPECT_GT(allowances.allow("t", 1, ns_per_hour).wait_ns, 0);
}

TEST(Allowances, say_why_a_tenant_may_take_nothing_until_that_is_lifted) {
  Allowances allowances;
  allowances.set({{.tenant = "t", .why_none = "the month is used up"}}, 0);
  EXPECT_EQ(allowances.allow("t", 0, 0).why, "the month is used up");
  EXPECT_GT(allowances.allow("t", 0, 0).wait_ns, 0);
  allowances.set({}, 0);
  EXPECT_EQ(allowances.allow("t", 0, 0).wait_ns, 0);
}

TEST(Allowances, admit_clients_at_an_equal_part_of_the_rate_until_they_have_a_share) {
  Allowances allowances;
  const Allowances::Terms terms{.quota = {.events_per_second_max = 400}, .workers = 4};
  const auto admitted_in = [&](std::int64_t second) {
    int admitted = 0;
    for (std::int64_t ms = 1000 * second; ms < 1000 * (second + 1); ++ms)
      admitted += allowances.take("t", 1, terms, ms * ns_per_ms).answer == tenancy::Admission::Answer::taken ? 1 : 0;
    return admitted;
  };
  EXPECT_GE(admitted_in(0), 200);  // with the initial burst
  EXPECT_NEAR(admitted_in(1), 100, 1);
  EXPECT_EQ(allowances.throttled(2 * ns_per_s), std::vector<std::string>{"t"});
  allowances.set({{.tenant = "t", .events_per_second = 300}}, 2 * ns_per_s);
  EXPECT_NEAR(admitted_in(2), 300, 1);
  EXPECT_NEAR(admitted_in(3), 300, 1);
}

TEST(Allowances, admit_a_slow_client_despite_a_tiny_share_that_no_leader_renews) {
  Allowances allowances;
  const Allowances::Terms terms{.quota = {.events_per_second_max = 1000}, .workers = 2};
  allowances.set({{.tenant = "t", .events_per_second = 1}}, 0);
  for (std::int64_t now = 0; now < ns_per_minute; now += 10 * ns_per_ms)
    ASSERT_EQ(allowances.take("t", 1, terms, now).answer, tenancy::Admission::Answer::taken) << now;
}

TEST(Allowances, end_a_suspension_that_no_leader_renews) {
  Allowances allowances;
  const Allowances::Terms terms{.quota = {.events_per_second_max = 100}};
  allowances.set({{.tenant = "t", .events_per_second = 100, .why_none = "overdrawn"}}, 0);
  EXPECT_EQ(allowances.take("t", 1, terms, ns_per_s).answer, tenancy::Admission::Answer::too_fast);
  EXPECT_EQ(allowances.take("t", 1, terms, 2 * ns_per_s).answer, tenancy::Admission::Answer::taken);
}

}  // namespace
}  // namespace varpulis::cluster
