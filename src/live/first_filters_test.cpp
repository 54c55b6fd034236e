#include "live/first_filters.h"

#include "engine/testing/program_run.h"
#include "live/row_filters.h"

namespace varpulis::live {
namespace {

codec::RowFilters filters_of_program(const std::string& text) {
  const auto plan = engine::compile("main.vpl", text, engine::testing::every_extension(), {}).plan;
  EXPECT_NE(plan, nullptr) << text;
  return plan ? *row_filters(*plan) : codec::RowFilters();
}

TEST(FirstFilters, apply_before_state_and_keep_what_is_read_earlier) {
  const codec::RowFilters filters = filters_of_program(
      "stream S = T .where(u.v.w == \"x\" and a + 1 > 2) .window(1m) .aggregate(s: sum(sampled)) .emit(s: s)");
  EXPECT_TRUE(filters.alternatives_by_type.empty());
  const codec::FirstFilter& filter = filters.first_filters.at("T");
  EXPECT_EQ(filter.alternatives.at(0).at(0).members, (std::vector<std::string>{"v", "w"}));
  for (const char* field : {"u", "u.v", "u_v", "a", "sampled"}) EXPECT_GT(filter.reader_count(field), 0U) << field;
}

TEST(FirstFilters, leave_a_nested_object_to_its_only_test) {
  const codec::RowFilters filters = filters_of_program("stream S = T .where(u.id == \"x\") .emit(k: u.k, b: b)");
  EXPECT_EQ(filters.first_filters.at("T").reader_count("u"), 1U);
  EXPECT_EQ(filters.first_filters.at("T").reader_count("b"), 0U);
}

TEST(FirstFilters, do_not_apply_if_a_stream_sees_unfiltered_rows) {
  for (const std::string rest :
       {".where(a == 1 or b == 2)", ".limit(3) .where(a == 1)", ".where(a == 1)\nstream U = T"})
    EXPECT_TRUE(filters_of_program("stream S = T " + rest + " .emit(b: b)").first_filters.empty()) << rest;
}

}  // namespace
}  // namespace varpulis::live
