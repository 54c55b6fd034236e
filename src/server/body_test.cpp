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

TEST(RequestBody, rejects_counts_above_the_maximum_of_their_shape) {
  const Shape shape = Shape::parse("{limit?: count(1000), pages?: [{size: count(5)}], offset?: count}").value();
  const auto error_in = [&shape](std::string_view text) {
    const Result<void> checked = Body::parse(text).value().check(shape);
    return checked ? std::string() : checked.error().message();
  };
  EXPECT_EQ(error_in(R"({"limit": 1000, "pages": [{"size": 0}], "offset": 18446744073709551615})"), "");
  EXPECT_EQ(error_in(R"({"limit": 1001})"), "Invalid request body: field `limit` must be at most 1000, got 1001");
  EXPECT_EQ(error_in(R"({"pages": [{"size": 5}, {"size": 18446744073709551615}]})"),
            "Invalid request body: field `pages[1].size` must be at most 5, got 18446744073709551615");
}

}  // namespace
}  // namespace varpulis::server
