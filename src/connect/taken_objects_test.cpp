#include "connect/taken_objects.h"

#include <gtest/gtest.h>

#include "data/xxh3.h"

namespace varpulis::connect {
namespace {

TEST(TakenObjects, knows_each_of_one_time_and_goes_on_after_a_restart) {
  TakenObjects taken;
  taken.add("a", "2026-03-02T09:00:00.000Z");
  taken.set_records("b", "2026-03-02T09:00:00.000Z", 7);
  TakenObjects later;
  ASSERT_TRUE(later.restore(taken.text()));
  EXPECT_TRUE(later.has("a", "2026-03-02T09:00:00.000Z"));
  EXPECT_FALSE(later.has("a", "2026-03-02T09:00:01.000Z")) << "it was written anew";
  EXPECT_FALSE(later.has("b", "2026-03-02T09:00:00.000Z"));
  EXPECT_EQ(later.records_of("b", "2026-03-02T09:00:00.000Z"), 7U);
  EXPECT_EQ(later.text(), taken.text());
  EXPECT_FALSE(TakenObjects().restore("3 something"));
}

TEST(TakenObjects, forgets_old_ones_by_their_time) {
  TakenObjects taken;
  for (int i = 0; i < 3'000; ++i) taken.add(fmt::format("{}", i), fmt::format("2026-03-02T{:02}:{:02}:00.000Z", i / 100, i / 2 % 50));
  for (int i = 0; i < 3'000; ++i) EXPECT_TRUE(taken.has(fmt::format("{}", i), fmt::format("2026-03-02T{:02}:{:02}:00.000Z", i / 100, i / 2 % 50))) << i;
  EXPECT_LT(taken.text().size(), 40'000U);
  EXPECT_FALSE(taken.has("late", "2026-03-02T29:49:00.000Z")) << "of the last time, in parts";
}

TEST(TakenObjects, reads_and_writes_the_released_form_while_one_object_is_open) {
  const auto name = [](const char* key) { return XXH3_64bits_withSeed(key, 1, XXH3_64bits("T2", 2)); };
  const std::string released = fmt::format("1 T1 {:x} 7 @T2 {:x}", name("b"), name("a"));
  TakenObjects taken;
  ASSERT_TRUE(taken.restore(released));
  EXPECT_TRUE(taken.has("a", "T2") && taken.has("old", "T0"));
  EXPECT_EQ(taken.records_of("b", "T2"), 7U);
  EXPECT_EQ(taken.text(), released);
}

TEST(TakenObjects, reads_the_stored_form_for_several_open_objects) {
  const auto name = [](const char* key) { return XXH3_64bits_withSeed(key, 1, XXH3_64bits("T2", 2)); };
  TakenObjects taken;
  ASSERT_TRUE(taken.restore(fmt::format("2 T1 2 {:x} 7 {:x} 8 @T2 {:x}", name("b"), name("c"), name("a"))));
  EXPECT_TRUE(taken.has("a", "T2"));
  EXPECT_EQ(taken.records_of("b", "T2"), 7U);
  EXPECT_EQ(taken.records_of("c", "T2"), 8U);
}

TEST(TakenObjects, keeps_open_objects_that_newer_ones_overtake) {
  TakenObjects taken, later;
  taken.set_records("a", "1000", 7);
  taken.set_records("b", "1001", 8);
  for (int i = 2'000; i < 4'000; ++i) taken.add("c", std::to_string(i));
  ASSERT_TRUE(later.restore(taken.text()));
  EXPECT_FALSE(later.has("a", "1000"));
  EXPECT_EQ(later.forget_open_except({{"a", "1000"}}), std::vector<std::uint64_t>{8});
  EXPECT_EQ(later.records_of("a", "1000"), 7U);
  later.add("a", "1000");
  EXPECT_TRUE(later.has("a", "1000") && later.has("c", "2000"));
}

}  // namespace
}  // namespace varpulis::connect
