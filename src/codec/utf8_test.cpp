#include "codec/utf8.h"

#include <gtest/gtest.h>

namespace varpulis::codec {
namespace {

// Short texts take the scalar path, which follows the table of the Unicode standard.
TEST(Utf8, vectorized_validation_agrees_with_scalar_validation) {
  static constexpr std::string_view edges = "a\x80\xbf\xc2";
  std::size_t valid = 0, cases = 0;
  for (int pair = 0; pair < 0x10000; ++pair) {
    for (const char third : edges) {
      for (const char fourth : edges.substr(0, 3)) {
        const std::string bytes{static_cast<char>(pair >> 8), static_cast<char>(pair), third, fourth};
        const std::string text = std::string(16 + cases % 53, 'x') + bytes + std::string(cases % 5 * 20, 'x');
        ASSERT_EQ(is_utf8(text), is_utf8(bytes)) << ::testing::PrintToString(text);
        valid += is_utf8(bytes) ? 1U : 0U;
        ++cases;
      }
    }
  }
  EXPECT_GT(valid, 128U * 128U);
}

TEST(Utf8, rejects_truncated_characters_at_every_offset) {
  for (const std::string character : {"\u00e9", "\u6771", "\U0010ffff"}) {
    for (std::size_t offset = 0; offset < 140; ++offset) {
      for (std::size_t size = 1; size <= character.size(); ++size) {
        const std::string text = std::string(offset, 'x') + character.substr(0, size);
        EXPECT_EQ(is_utf8(text), size == character.size()) << offset;
        EXPECT_EQ(is_utf8(text + std::string(130, 'x')), size == character.size()) << offset;
      }
    }
  }
}

}  // namespace
}  // namespace varpulis::codec
