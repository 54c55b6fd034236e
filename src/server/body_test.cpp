#include "server/body.h"

#include <gtest/gtest.h>

namespace varpulis::server {
namespace {

TEST(RequestBody, rejects_integers_above_the_signed_range) {
  const Body body = Body::parse(R"({"max": 9223372036854775807, "above": 9223372036854775808, "minus": -1})").value();
  EXPECT_EQ(body.number_if_given("max").value(), INT64_MAX);
  EXPECT_EQ(body.number_if_given("minus").value(), -1);
  const Result<std::optional<std::int64_t>> above = body.number_if_given("above");
  ASSERT_FALSE(above.ok());
  EXPECT_EQ(above.error().message(),
            "Invalid request body: field `above` must be at most 9223372036854775807, got 9223372036854775808");
}

}  // namespace
}  // namespace varpulis::server
