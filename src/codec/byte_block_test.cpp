#include "codec/byte_block.h"

#include <gtest/gtest.h>

#if VARPULIS_HAS_BLOCKS
namespace varpulis::codec::block {
namespace {

/// Each byte at each place among others for which the test does not hold.
void expect_as(Places (*by_block)(Bytes), bool (*holds)(int)) {
  for (int byte = 0; byte < 256; ++byte) {
    for (std::size_t place = 0; place < size; ++place) {
      std::string text(size, 'X');
      text[place] = static_cast<char>(byte);
      const Places wanted = holds(byte) ? before(place + 1) & ~before(place) : 0;
      ASSERT_EQ(by_block(load(text.data())), wanted) << byte << " at " << place;
    }
  }
}

TEST(ByteBlock, tells_each_byte_at_each_place) {
  expect_as([](Bytes bytes) { return places(is_control(bytes)); }, [](int c) { return c < 32; });
  expect_as([](Bytes bytes) { return places(is_control_or_beyond_ascii(bytes)); },
            [](int c) { return c < 32 || c > 127; });
  expect_as([](Bytes bytes) { return places(is_quote_or_backslash(bytes)); },
            [](int c) { return c == '"' || c == '\\'; });
  expect_as([](Bytes bytes) { return places(is_between(bytes, '0', '9')); },
            [](int c) { return c >= '0' && c <= '9'; });
  expect_as([](Bytes bytes) { return places(is_between(bytes, 'a', 'z')); },
            [](int c) { return c >= 'a' && c <= 'z'; });
  expect_as(beyond_ascii, [](int c) { return c > 127; });
}

TEST(ByteBlock, gives_places_in_their_order_and_then_its_size) {
  for (unsigned chosen = 0; chosen < 1U << size; ++chosen) {
    std::string text(size, '0');
    for (unsigned place = 0; place < size; ++place) text[place] = (chosen >> place & 1U) != 0 ? '.' : '0';
    Places others = ~places(is(load(text.data()), '0'));
    for (std::size_t at = text.find('.'); at != std::string::npos;
         at = text.find('.', at + 1), others = but_first(others))
      ASSERT_EQ(first(others), at) << text;
    ASSERT_EQ(first(others), size) << text;
  }
}

TEST(ByteBlock, moves_zeros_in_behind) {
  std::string text = "abcdefghijklmnop";
  store(text.data(), without_first<4>(load(text.data())));
  EXPECT_EQ(text, "efghijklmnop" + std::string(4, '\0'));
}

}  // namespace
}  // namespace varpulis::codec::block
#endif
