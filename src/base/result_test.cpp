#include "base/result.h"

#include <gtest/gtest.h>

namespace varpulis {
namespace {

TEST(ErrorContext, is_appended_to_a_message_without_a_hint) {
  EXPECT_EQ(Error(ErrorCode::io, "disk full").during("writing a.log").message(), "disk full while writing a.log");
}

TEST(ErrorContext, precedes_the_hint) {
  const Error error = Error(ErrorCode::io, "disk full. Hint: free some space").during("writing a.log");
  EXPECT_EQ(error.message(), "disk full while writing a.log. Hint: free some space");
  EXPECT_EQ(error.code(), ErrorCode::io);
}

TEST(ErrorContext, accumulates_in_order_before_the_hint) {
  const Error error =
      Error(ErrorCode::io, "disk full. Hint: free some space").during("writing a.log").during("shutting down");
  EXPECT_EQ(error.message(), "disk full while writing a.log while shutting down. Hint: free some space");
}

TEST(ResultDeathTest, reading_the_absent_part_fails_an_assertion) {
  Result<std::string> failed = Error(ErrorCode::io, "disk full");
  EXPECT_DEATH(static_cast<void>(failed.value()), "result_has_value does not hold");
  EXPECT_DEATH(static_cast<void>(*failed), "result_has_value does not hold");
  EXPECT_DEATH(static_cast<void>(failed->size()), "result_has_value does not hold");
  EXPECT_DEATH(static_cast<void>(Result<int>(1).error()), "result_has_error does not hold");
  EXPECT_DEATH(static_cast<void>(Result<void>().error()), "does not hold");
}

}  // namespace
}  // namespace varpulis
