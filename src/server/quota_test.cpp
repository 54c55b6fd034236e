#include "server/quota.h"

#include <gtest/gtest.h>

#include "base/time.h"

#include "live/testing/clock.h"

namespace varpulis::server {
namespace {

class QuotasTest : public ::testing::Test {
 protected:
  QuotasTest() { clock_.date_at_start = 1'772'442'000 * ns_per_s; }

  std::string add_tenant(const tenancy::Quota& quota) {
    std::uint8_t number = 0;
    const tenancy::Made made = tenancy::make_tenant("Plant", "", quota, 0, [&](std::span<std::uint8_t> bytes) {
      for (std::uint8_t& byte : bytes) byte = ++number;
    });
    EXPECT_TRUE(directory_->apply_and_wait(made.command).ok());
    return made.id;
  }

  live::testing::TestClock clock_;
  std::unique_ptr<tenancy::Directory> directory_ = tenancy::Directory::open("").value();
  Quotas quotas_{*directory_, clock_};
};

TEST_F(QuotasTest, say_which_limit_it_was_and_when_to_come_again) {
  const std::string tenant = add_tenant({.events_per_second_max = 10, .events_per_month_max = 100});
  EXPECT_FALSE(quotas_.take(tenant, 50).refusal);
  const Quotas::Answer fast = quotas_.take(tenant, 1);
  ASSERT_TRUE(fast.refusal);
  EXPECT_EQ(fast.refusal->code, "rate_limited");
  EXPECT_EQ(fast.refusal->sentence,
            "rate limit exceeded: the tenant's quota is 10 events per second. Hint: send more slowly, or ask an "
            "administrator for a higher quota");
  EXPECT_EQ(fast.refusal->retry_after_s, 5);
  clock_.pass(5 * ns_per_s);
  EXPECT_EQ(quotas_.take(tenant, 30).warning, "80 of 100 monthly events used");
  const Quotas::Answer used = quotas_.take(tenant, 21);
  ASSERT_TRUE(used.refusal);
  EXPECT_EQ(used.refusal->code, "usage_limit_exceeded");
  EXPECT_EQ(used.refusal->sentence,
            "monthly limit exceeded: 80 of 100 events used, and the request has 21 more. Hint: ask an administrator "
            "for a higher quota");
  EXPECT_EQ(used.refusal->retry_after_s, 3600);
  EXPECT_EQ(quotas_.take("nobody", 1).refusal->code, "tenant_not_found");
}

TEST_F(QuotasTest, let_connectors_wait_and_leave_room_for_others) {
  const std::string tenant = add_tenant({.events_per_second_max = 100, .events_per_month_max = 200});
  hosting::Allowance allowance = quotas_.allow(tenant, 100);
  EXPECT_EQ(allowance.events_max, 10U);
  EXPECT_EQ(allowance.wait_ns, ns_per_s / 10);
  EXPECT_NE(allowance.why.find("100 events per second"), std::string::npos);
  EXPECT_TRUE(quotas_.take(tenant, 1).refusal);
  clock_.pass(allowance.wait_ns);
  EXPECT_FALSE(quotas_.take(tenant, 10).refusal);
  EXPECT_EQ(quotas_.allow(tenant, 0).wait_ns, 0);
  allowance = quotas_.allow(tenant, 100);
  EXPECT_NE(allowance.why.find("the monthly quota of 200 events is used up"), std::string::npos) << allowance.why;
  EXPECT_EQ(allowance.wait_ns, ns_per_s);
  ASSERT_TRUE(directory_->apply_and_wait(tenancy::ChangeTenant{.id = tenant, .quota = tenancy::Quota{}}).ok());
  EXPECT_EQ(quotas_.allow(tenant, 0).wait_ns, 0);
}

}  // namespace
}  // namespace varpulis::server
