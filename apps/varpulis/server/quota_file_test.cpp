#include "apps/varpulis/server/quota_file.h"

#include <gtest/gtest.h>

namespace varpulis::app {
namespace {

TEST(QuotaFile, replaces_and_adds_tiers) {
  const tenancy::Tiers built_in;
  const tenancy::Tiers tiers = parse_quotas("tiers:\n  free:\n    max_pipelines: 7\n  campus: {max_events_per_second: 0}\n  default:\n    max_events_per_month: 5\n").value();
  EXPECT_EQ(tiers.quota_of("free").programs_max, 7U);
  EXPECT_EQ(tiers.quota_of("free").events_per_second_max, built_in.quota_of("free").events_per_second_max);
  EXPECT_EQ(tiers.quota_of("campus"), (tenancy::Quota{.programs_max = 10, .events_per_second_max = 0, .streams_max = 50}));
  EXPECT_EQ(tiers.quota_of("whatever").events_per_month_max, 5U);
  EXPECT_EQ(tiers.quota_of("pro"), built_in.quota_of("pro"));
  EXPECT_EQ(parse_quotas("").value().by_name, built_in.by_name);
}

TEST(QuotaFile, says_where_it_is_wrong_and_what_to_write) {
  const auto error = [](const std::string& text) {
    const Result<tenancy::Tiers> tiers = parse_quotas(text);
    return tiers ? std::string("none") : tiers.error().message();
  };
  EXPECT_EQ(error("tiers:\n  free:\n    max_pipeline: 7\n"),
            "line 3: unknown limit `max_pipeline` (did you mean `max_pipelines`?); expected one of max_pipelines, "
            "max_events_per_second, max_streams_per_pipeline, max_events_per_month");
  for (const std::string value : {"many", "-1", "1.5", "", "[1]", "99999999999999999999"}) {
    EXPECT_EQ(error("tiers:\n  free:\n    max_pipelines: " + value),
              "line 3: `max_pipelines` must be a non-negative integer (0 means unlimited), got `" + value + "`")
        << value;
  }
  EXPECT_EQ(error("\nlevels:\n  free: {}\n"), "line 2: unknown section `levels`; expected `tiers`");
  EXPECT_EQ(error("tiers:\n  free: 5\n"),
            "line 2: tier `free` must be a mapping of limits, such as `max_pipelines: 10`");
  EXPECT_TRUE(error("tiers: {").starts_with("line 1: invalid YAML: ")) << error("tiers: {");
  EXPECT_EQ(error("- 1"), "line 1: the quota file must be a mapping with the key `tiers`");
}

}  // namespace
}  // namespace varpulis::app
