#include "state/snapshot.h"

#include <gtest/gtest.h>

#include "data/compare.h"
#include "state/keyed_items.h"

namespace varpulis::state {
namespace {

using data::Value;

Value sample() {
  data::Map map;
  map.set("k", Value::array({Value::integer(-1), Value::real(0.5), Value::null(), Value::text("a text longer than inline ones")}));
  map.set("t", Value::timestamp({7}));
  map.set("d", Value::duration(9));
  map.set("b", Value::boolean(true));
  return Value::map(std::move(map));
}

TEST(Snapshot, reads_back_what_was_written) {
  SnapshotWriter writer;
  writer.section("limit");
  writer.put(std::uint64_t{3});
  writer.put(sample());
  writer.put("text");
  SnapshotReader reader(writer.bytes());
  std::uint64_t count = 0;
  Value value;
  std::string text;
  ASSERT_TRUE(reader.section("limit").ok());
  ASSERT_TRUE(reader.get(count).ok());
  ASSERT_TRUE(reader.get(value).ok());
  ASSERT_TRUE(reader.get(text).ok());
  EXPECT_EQ(count, 3U);
  EXPECT_TRUE(data::equal(value, sample()));
  EXPECT_EQ(text, "text");
  EXPECT_TRUE(reader.at_end());
}

TEST(Snapshot, refuses_every_truncation) {
  SnapshotWriter writer;
  writer.put(sample());
  for (std::size_t size = 0; size < writer.bytes().size(); ++size) {
    SnapshotReader reader(std::string_view(writer.bytes()).substr(0, size));
    Value value;
    EXPECT_FALSE(reader.get(value).ok()) << size;
  }
}

TEST(Snapshot, checks_tags_and_bounds_of_grouped_numbers) {
  SnapshotWriter writer;
  writer.put(std::int64_t{-2});
  writer.put(0.5);
  std::int64_t integer = 0;
  double real = 0;
  EXPECT_FALSE(SnapshotReader(writer.bytes()).get_numbers(integer, integer).ok());
  EXPECT_FALSE(SnapshotReader(std::string_view(writer.bytes()).substr(0, 17)).get_numbers(integer, real).ok());
  SnapshotReader reader(writer.bytes());
  EXPECT_EQ(reader.capped(UINT64_MAX), 2U);
  ASSERT_TRUE(reader.get_numbers(integer, real).ok());
  EXPECT_EQ(integer, -2);
  EXPECT_EQ(real, 0.5);
  EXPECT_TRUE(reader.at_end());
}

TEST(Snapshot, streams_nested_parts_without_buffering_them) {
  struct Collected final : ByteSink {
    void write(std::string_view block) override {
      EXPECT_LE(block.size(), block_bytes_max);
      bytes += block;
    }
    std::string bytes;
  };
  for (const std::uint64_t items : {0U, 3U, 30'000U}) {
    const auto save = [items](SnapshotWriter& to) {
      for (std::uint64_t i = 0; i < items; ++i) to.put(i);
    };
    SnapshotWriter part, expected;
    save(part);
    expected.put(part.bytes());
    Collected sink;
    SnapshotWriter streamed(sink);
    put_nested_items(streamed, save);
    streamed.flush();
    EXPECT_TRUE(sink.bytes == expected.bytes()) << items;
  }
}

TEST(Snapshot, refuses_another_section) {
  SnapshotWriter writer;
  writer.section("limit");
  SnapshotReader reader(writer.bytes());
  EXPECT_FALSE(reader.section("distinct").ok());
}

}  // namespace
}  // namespace varpulis::state
