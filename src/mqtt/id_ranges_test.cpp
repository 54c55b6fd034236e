#include "mqtt/id_ranges.h"

namespace varpulis::mqtt {
namespace {

using Ids = std::vector<std::uint16_t>;

TEST(IdRanges, NeighboursShareARange) {
  const Ids ids{1, 3, 4, 5, 9, 65'534, 65'535};
  EXPECT_EQ(ranges_of_ids(ids), "1,3-5,9,65534-65535");
  EXPECT_EQ(ids_of_ranges(ranges_of_ids(ids)), ids);
  EXPECT_EQ(ranges_of_ids({}), "");
}

TEST(IdRanges, ReadingEndsAtWhatIsNoRange) {
  for (const char* const text : {"2,1-65535", "2,3-", "2,65536", "2;4"}) EXPECT_EQ(ids_of_ranges(text), Ids{2}) << text;
  EXPECT_EQ(ids_of_ranges(""), Ids());
}

}  // namespace
}  // namespace varpulis::mqtt
