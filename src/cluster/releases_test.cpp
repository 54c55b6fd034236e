#include "cluster/releases.h"

#include <gtest/gtest.h>

namespace varpulis::cluster {
namespace {

TEST(Release, is_compared_by_its_numbers) {
  EXPECT_TRUE(is_later_release("0.10.0", "0.9.1"));
  EXPECT_TRUE(is_later_release("1.0", "0.99.99"));
  EXPECT_TRUE(is_later_release("0.2.1-rc1", "0.2.0"));
  EXPECT_FALSE(is_later_release("0.2.0", "0.2.0"));
  EXPECT_FALSE(is_later_release("0.2.9", "0.3.0"));
}

}  // namespace
}  // namespace varpulis::cluster
