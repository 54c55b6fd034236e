#include "base/time_zone.h"

#include <gtest/gtest.h>

namespace varpulis {
namespace {

// Central European time, as a file with nothing but its rule.
TimeZone central_europe() {
  std::string header = "TZif2" + std::string(15 + 4 * 4, '\0') + std::string("\0\0\0\1\0\0\0\0", 8);
  const std::string type("\0\0\x0e\x10\0\0", 6);  // one hour east
  return TimeZone::from_tzif("CET", header + type + header + type + "\nCET-1CEST,M3.5.0,M10.5.0/3\n").value();
}

std::string local_text(const TimeZone& zone, const char* utc) {
  const EventTime time = *parse_time(utc);
  return format_time({time.ns + zone.offset_ns(time)});
}
std::string utc_text(const TimeZone& zone, const char* local) { return format_time(zone.to_utc(*parse_time(local))); }

TEST(TimeZone, clocks_change_by_the_rule_in_every_year) {
  const TimeZone zone = central_europe();
  EXPECT_EQ(local_text(zone, "2024-03-31T00:59:59Z"), "2024-03-31T01:59:59Z");
  EXPECT_EQ(local_text(zone, "2024-03-31T01:00:00Z"), "2024-03-31T03:00:00Z");
  EXPECT_EQ(local_text(zone, "2024-10-27T00:59:59Z"), "2024-10-27T02:59:59Z");
  EXPECT_EQ(local_text(zone, "2024-10-27T01:00:00Z"), "2024-10-27T02:00:00Z");
  EXPECT_EQ(local_text(zone, "2199-07-01T00:00:00Z"), "2199-07-01T02:00:00Z");
  EXPECT_EQ(local_text(zone, "1900-07-01T00:00:00Z"), "1900-07-01T01:00:00Z");
}

TEST(TimeZone, local_times_that_clocks_pass_over_or_show_twice) {
  const TimeZone zone = central_europe();
  EXPECT_EQ(utc_text(zone, "2024-03-31T01:59:59Z"), "2024-03-31T00:59:59Z");
  EXPECT_EQ(utc_text(zone, "2024-03-31T02:30:00Z"), "2024-03-31T01:30:00Z");  // there it is 03:30
  EXPECT_EQ(utc_text(zone, "2024-03-31T03:00:00Z"), "2024-03-31T01:00:00Z");
  EXPECT_EQ(utc_text(zone, "2024-10-27T02:30:00Z"), "2024-10-27T00:30:00Z");  // the first of two
  EXPECT_EQ(utc_text(zone, "2024-10-27T03:00:00Z"), "2024-10-27T02:00:00Z");
}

TEST(TimeZone, every_moment_comes_back_but_for_the_second_of_two) {
  const TimeZone zone = central_europe();
  for (std::int64_t hour = 0; hour < 3 * 365 * 24; ++hour) {
    const EventTime utc{hour * ns_per_hour};
    const EventTime back = zone.to_utc({utc.ns + zone.offset_ns(utc)});
    EXPECT_TRUE(back == utc || back.ns + ns_per_hour == utc.ns) << format_time(utc);
  }
}

TEST(TimeZone, fixed_offsets_and_utc_need_no_data) {
  EXPECT_EQ((*find_time_zone("UTC"))->offset_ns({0}), 0);
  EXPECT_EQ((*find_time_zone("+05:30"))->offset_ns({0}), 330 * ns_per_minute);
  EXPECT_EQ((*find_time_zone("-0330"))->offset_ns({0}), -210 * ns_per_minute);
  EXPECT_FALSE(find_time_zone("+5:70"));
}

TEST(TimeZone, the_data_of_the_system) {
  if (time_zone_data_version().empty()) GTEST_SKIP() << "there is no zone data here";
  const TimeZone& zone = **find_time_zone("Europe/Copenhagen");
  EXPECT_EQ(local_text(zone, "2024-03-31T01:00:00Z"), "2024-03-31T03:00:00Z");
  EXPECT_EQ(local_text(zone, "2050-07-01T00:00:00Z"), "2050-07-01T02:00:00Z");
  EXPECT_EQ(local_text(**find_time_zone("America/Sao_Paulo"), "2018-11-04T03:00:00Z"), "2018-11-04T01:00:00Z");
  EXPECT_EQ(find_time_zone("europe/copenhagen").error().message(),
            "unknown time zone `europe/copenhagen`, did you mean `Europe/Copenhagen`?");
  EXPECT_EQ(find_time_zone("Copenhagen").error().message(),
            "unknown time zone `Copenhagen`, did you mean `Europe/Copenhagen`?");
}

TEST(TimeZone, no_name_leads_out_of_the_data) {
  for (const char* name : {"", "../../../etc/passwd", "/etc/passwd", "tzdata.zi", "Europe", "zone.tab"}) EXPECT_FALSE(find_time_zone(name)) << name;
}

TEST(TimeZone, damaged_data_is_refused) {
  EXPECT_FALSE(TimeZone::from_tzif("x", "TZif2"));
  EXPECT_FALSE(TimeZone::from_tzif("x", "no zone"));
}

}  // namespace
}  // namespace varpulis
