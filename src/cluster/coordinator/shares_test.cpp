#include "cluster/coordinator/shares.h"

#include <gtest/gtest.h>

namespace varpulis::cluster {
namespace {

/// Two machines that take what they want, as far as they may, and report each second. Gives their last shares.
std::pair<std::uint64_t, std::uint64_t> shares_after_a_while(std::uint64_t first_wants, std::uint64_t second_wants) {
  Shares shares;
  std::uint64_t first = 0, second = 0;
  for (std::int64_t now = 0; now < 10 * ns_per_s; now += ns_per_s) {
    first = shares.renew("t", "a", std::min(first, first_wants), 1000, now);
    second = shares.renew("t", "b", std::min(second, second_wants), 1000, now);
  }
  return {first, second};
}

TEST(Shares, are_equal_for_machines_that_use_them_up) {
  EXPECT_EQ(shares_after_a_while(5000, 5000), (std::pair<std::uint64_t, std::uint64_t>(500, 500)));
}

TEST(Shares, leave_to_the_busy_machine_what_the_other_does_not_need) {
  EXPECT_EQ(shares_after_a_while(50, 5000), (std::pair<std::uint64_t, std::uint64_t>(100, 900)));
}

TEST(Shares, forget_a_silent_machine_and_keep_tenants_apart) {
  Shares shares;
  EXPECT_EQ(shares.renew("t", "a", 0, 1000, 0), 1000U);
  EXPECT_EQ(shares.renew("t", "b", 0, 1000, 0), 500U);
  EXPECT_EQ(shares.renew("other", "b", 0, 1000, 0), 1000U);
  EXPECT_EQ(shares.renew("t", "b", 5000, 1000, 10 * ns_per_s), 500U);
  EXPECT_EQ(shares.renew("t", "b", 5000, 1000, 20 * ns_per_s), 1000U);
}

TEST(Shares, are_never_0_which_would_mean_no_limit) {
  Shares shares;
  for (const char* const machine : {"a", "b", "c"}) EXPECT_EQ(shares.renew("t", machine, 0, 1, 0), 1U);
}

}  // namespace
}  // namespace varpulis::cluster
