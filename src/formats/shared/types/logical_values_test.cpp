#include "formats/shared/types/logical_values.h"

#include <bit>
#include <cmath>
#include <cstdlib>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "data/typed_text.h"

namespace varpulis::codec {
namespace {

TEST(LogicalValues, a_float_widens_to_its_shortest_decimal) {
  EXPECT_EQ(widen_float(0.7F), 0.7);
  EXPECT_EQ(widen_float(-21.3F), -21.3);
  EXPECT_TRUE(std::signbit(widen_float(-0.0F)));
  // The second step visits the powers of two, whose neighbors are at different distances.
  for (const std::uint64_t step : {40'009U, 1U << 23U}) {
    for (std::uint64_t bits = 0; bits <= UINT32_MAX; bits += step) {
      const auto number = std::bit_cast<float>(static_cast<std::uint32_t>(bits));
      if (std::isnan(number)) continue;
      ASSERT_EQ(widen_float(number), std::strtod(fmt::format("{}", number).c_str(), nullptr)) << bits;
    }
  }
}

TEST(LogicalValues, a_decimal_has_any_width) {
  EXPECT_EQ(decimal_of("", 0).value.as_integer(), 0);
  EXPECT_EQ(decimal_of("\xee", 1).value.as_real(), -1.8);
  EXPECT_EQ(decimal_of("\x05", -2).value.as_real(), 500);
  EXPECT_EQ(decimal_of(std::string(8, '\xff') + '\0', 0).value.as_text(), "18446744073709551615");
  EXPECT_EQ(decimal_of(std::string(8, '\0') + '\xff', 0).value.as_text(), "-18446744073709551616");
  EXPECT_TRUE(decimal_of(std::string(8, '\xff') + '\0', 1).is_rounded);
}

TEST(LogicalValues, a_large_whole_decimal_is_read_from_text) {
  EXPECT_EQ(large_whole_decimal("-9007199254740993.00").as_integer(), -9'007'199'254'740'993);
  EXPECT_EQ(large_whole_decimal("18446744073709551617").as_text(), "18446744073709551617");
  for (const char* const other : {"", "-", ".0", "9007199254740991.0", "9007199254740993.01", "90071992547409930e1"})
    EXPECT_TRUE(large_whole_decimal(other).is_missing()) << other;
}

TEST(LogicalValues, wide_integers_are_ordered_exactly) {
  const std::vector<data::Value> ascending = {decimal_of(std::string(7, '\xff') + "\x7f\xff", 0).value,
                                              data::Value::integer(INT64_MIN), unsigned_value(1ULL << 63U),
                                              unsigned_value(UINT64_MAX - 1), unsigned_value(UINT64_MAX)};
  for (std::size_t i = 1; i < ascending.size(); ++i) {
    EXPECT_TRUE(std::is_lt(data::order_typed(ascending[i - 1], ascending[i]))) << i;
    EXPECT_TRUE(std::is_gt(data::order_typed(ascending[i], ascending[i - 1]))) << i;
    EXPECT_FALSE(data::equal_typed(ascending[i], ascending[i - 1])) << i;
  }
}

}  // namespace
}  // namespace varpulis::codec
