#include "journal/crc32c.h"

#include <gtest/gtest.h>

namespace varpulis::journal {
namespace {

TEST(Crc32c, is_the_one_of_the_standard) {
  // RFC 3720, B.4, and the usual check value.
  EXPECT_EQ(crc32c("123456789"), 0xE3069283U);
  EXPECT_EQ(crc32c(std::string(32, '\0')), 0x8A9136AAU);
  EXPECT_EQ(crc32c(std::string(32, '\xFF')), 0x62A8AB43U);
  EXPECT_EQ(crc32c(""), 0U);
}

TEST(Crc32c, is_the_same_by_table_and_in_parts) {
  std::string text;
  for (int i = 0; i < 100; ++i) {
    text += static_cast<char>(i * 37);
    EXPECT_EQ(crc32c(text), crc32c_by_table(text));
    const std::string_view all = text;
    EXPECT_EQ(crc32c(all.substr(i / 3), crc32c(all.substr(0, i / 3))), crc32c(text));
    EXPECT_EQ(crc32c_by_table(all.substr(i / 3), crc32c_by_table(all.substr(0, i / 3))), crc32c(text));
  }
}

TEST(Crc32c, is_the_same_by_table_for_long_texts) {
  std::string text;
  for (unsigned i = 0; i < 10'000; ++i) text += static_cast<char>(i * i / 7);
  for (const std::size_t size : {3071U, 3072U, 3073U, 6144U, 9999U}) {
    const std::string_view part = std::string_view(text).substr(1, size);
    EXPECT_EQ(crc32c(part, 17), crc32c_by_table(part, 17)) << size;
  }
}

}  // namespace
}  // namespace varpulis::journal
