#include "formats/shared/table/table_file.h"

#include <gtest/gtest.h>

#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

TEST(TableOfStream, reads_sliced_batches_once_and_releases_them) {
  const auto numbers = std::make_shared<std::vector<std::int64_t>>(std::vector<std::int64_t>{1, 2, 3, 4});
  const auto next = [numbers, batches = 0]() mutable -> Result<std::optional<ArrowData>> {
    if (++batches > 600) return Error(ErrorCode::io, "the producer failed");
    ArrowData column{.length = 3, .offset = 1, .null_count = 1};
    column.add_buffer(std::vector<std::uint8_t>{0b0111});
    column.share_buffer(numbers);
    return std::optional(ArrowData{.length = 2, .offset = 1, .buffers = {nullptr}, .children = {column}});
  };
  const auto owners = numbers.use_count();
  std::string error;
  std::vector<std::string> events;
  {
    const auto table = table_of_stream(export_arrow_stream({ArrowField::of("v", "l")}, next));
    ASSERT_TRUE(table);
    const auto reader = open_reader({.path = "T", .table = {.file = *table}});
    ASSERT_TRUE(reader);
    events = testing::read_events(**reader, 7, &error);
  }
  ASSERT_EQ(events.size(), 1200U);
  for (std::size_t i = 0; i < events.size(); ++i)
    EXPECT_EQ(events[i], i % 2 == 0 ? R"(T @0 {"v": Int(3)})" : R"(T @0 {"v": Null})");
  EXPECT_EQ(error, "T: the producer failed");
  EXPECT_EQ(numbers.use_count(), owners);
}

}  // namespace
}  // namespace varpulis::codec
