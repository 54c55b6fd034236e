#include "base/time_format.h"

#include <gtest/gtest.h>

namespace varpulis {
namespace {

std::string read(std::string_view format, std::string_view text) {
  const auto compiled = TimeFormat::compile(format);
  if (!compiled) return compiled.error().message();
  const auto written = compiled->read(text);
  const auto time = written ? event_time_of(*written) : std::nullopt;
  return time ? format_time(*time) : "none";
}

TEST(TimeFormat, reads_the_letters_of_strptime) {
  EXPECT_EQ(read("%d/%m/%Y %H:%M:%S", "02/03/2026 09:00:05"), "2026-03-02T09:00:05Z");
  EXPECT_EQ(read("%d/%m/%y %H:%M", "2/3/26 9:00"), "2026-03-02T09:00:00Z");
  EXPECT_EQ(read("%m/%d/%y %I:%M %p", "3/2/99 12:15 AM"), "1999-03-02T00:15:00Z");
  EXPECT_EQ(read("%A, %d %B %Y %T.%f %z", "Monday, 02 March 2026 09:00:00.25 +0100"), "2026-03-02T08:00:00.250Z");
  EXPECT_EQ(read("%b %e %Y", "Mar  2 2026"), "2026-03-02T00:00:00Z");
  EXPECT_EQ(read("%Y%j", "2024060"), "2024-02-29T00:00:00Z");
  EXPECT_EQ(read("%s", "1772442000"), "2026-03-02T09:00:00Z");
  EXPECT_EQ(read("%F %R%%", "2026-03-02 09:07%"), "2026-03-02T09:07:00Z");
  EXPECT_EQ(read("%d/%m/%Y", "02/03/2026 09:00"), "none");
  EXPECT_EQ(read("%d/%m/%Y", "2/31/2026"), "none");
  EXPECT_EQ(read("%Y%j", "2023366"), "none");
}

TEST(TimeFormat, reads_days_of_the_first_and_last_year) {
  EXPECT_EQ(read("%Y%j", "1677264"), "none");
  EXPECT_EQ(read("%Y%j %H:%M", "1677264 12:00"), "1677-09-21T12:00:00Z");
  EXPECT_EQ(read("%Y%j", "1677265"), "1677-09-22T00:00:00Z");
  EXPECT_EQ(read("%Y%j", "2262101"), "2262-04-11T00:00:00Z");
  EXPECT_EQ(read("%Y%j", "2262366"), "none");
}

TEST(TimeFormat, reads_days_of_spreadsheets) {
  EXPECT_EQ(read("excel", "46083.375"), "2026-03-02T09:00:00Z");
  EXPECT_EQ(read("excel", "46083.3750115741"), "2026-03-02T09:00:01Z");
  EXPECT_EQ(read("excel", "25569"), "1970-01-01T00:00:00Z");
  EXPECT_EQ(read("excel", "Total"), "none");
}

TEST(TimeFormat, names_what_is_wrong) {
  EXPECT_NE(read("%d/%q/%Y", "").find("`%q`"), std::string::npos);
  EXPECT_NE(read("%H:%M", "").find("has no month"), std::string::npos);
  EXPECT_NE(read("%m %Y", "").find("has no day"), std::string::npos);
}

TEST(TimeFormat, suggests_usual_formats) {
  EXPECT_EQ(usual_formats_of("3/2/26 9:00"), "'%d/%m/%y %H:%M' or '%m/%d/%y %H:%M'");
  EXPECT_EQ(usual_formats_of("14/2/26 9:00"), "'%d/%m/%y %H:%M' or '%y/%m/%d %H:%M'");
  EXPECT_EQ(usual_formats_of("2026-03-02-09.00.00.123456"), "'%Y-%m-%d-%H.%M.%S.%f'");
  EXPECT_EQ(usual_formats_of("soon"), "");
}

}  // namespace
}  // namespace varpulis
