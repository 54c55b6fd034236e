#include "data/duration_text.h"

#include <gtest/gtest.h>

#include "data/text.h"

namespace varpulis::data {
namespace {

TEST(DurationText, a_literal_has_one_unit) {
  EXPECT_EQ(duration_literal(133'000'000'000), "133s");
  EXPECT_EQ(duration_literal(120'000'000'000), "2m");
  EXPECT_EQ(duration_literal(1'500'000), "1500us");
  EXPECT_EQ(duration_literal(0), "0s");
  EXPECT_EQ(duration_literal(7), "7ns");
}

TEST(DurationText, a_description_is_cut_to_what_stored_state_has) {
  for (const std::uint64_t ns : {0ULL, 7ULL, 1'500ULL, 1'500'000ULL, 1'500'000'000ULL, 60'000'000'000ULL,
                                 90'500'000'000ULL, 3'600'250'000'000ULL, 129'600'000'000'000ULL}) {
    const auto around = [](const std::string& text) {
      return fmt::format("match(A within {0} .within({0}), {0})", text);
    };
    EXPECT_EQ(with_durations_cut(around(described_duration(ns))), around(format_duration(ns)));
  }
}

TEST(DurationText, what_programs_write_themselves_is_not_cut) {
  const std::string text = R"(where(d > 90s and x < 1.5 and a1m30s == "in \" 1m30s" and e > 1500ms, 0s))";
  EXPECT_EQ(with_durations_cut(text), text);
}

}  // namespace
}  // namespace varpulis::data
