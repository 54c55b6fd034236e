// Characters beyond ASCII in all formats, whether records are read as they come or sorted first.
#include "formats/shared/text/character_set.h"

#include <gtest/gtest.h>

#include "formats/testing/read_all.h"
#include "input/merge.h"
#include "input/ordering.h"

namespace varpulis::codec {
namespace {

using Lines = std::vector<std::string>;

TEST(CharacterSet, windows_1252_in_every_format_and_order) {
  struct Input {
    const FormatDescriptor* format;
    const char* text;
  };
  // The later event comes first; texts are longer than what columns hold inline.
  for (const Input& input :
       {Input{
            &json_lines_format(),
            "{\"event_type\": \"T\", \"timestamp\": 2000000000, \"s\": \"the \xfc of Z\xfcrich and others\"}\n"
            "{\"event_type\": \"T\", \"timestamp\": 1000000000, \"s\": \"\x80 100 for the caf\xe9 at the corner\"}\n"},
        Input{&json_lines_format(),
              "[{\"event_type\": \"T\", \"timestamp\": 2000000000, \"s\": \"the \xfc of Z\xfcrich and others\"},\n"
              " {\"event_type\": \"T\", \"timestamp\": 1000000000, \"s\": \"\x80 100 for the caf\xe9 at the "
              "corner\"}]\n"},
        Input{&evt_format(),
              "@2000000000s T {s: \"the \xfc of Z\xfcrich and others\"}\n"
              "@1000000000s T {s: \"\x80 100 for the caf\xe9 at the corner\"}\n"},
        Input{&csv_format(),
              "timestamp,s\n2000000000,the \xfc of Z\xfcrich and others\n1000000000,\x80 100 for the caf\xe9 at the "
              "corner\n"},
        Input{testing::file_format("logfmt"),
              "ts=2000000000 s=\"the \xfc of Z\xfcrich and others\"\nts=1000000000 s=\"\x80 100 for the caf\xe9 at the "
              "corner\"\n"}}) {
    ReaderOptions options = testing::text_options(input.text);
    options.format = input.format;
    options.decode.event_type = "T";
    const auto text_of = [](const std::string& event) {
      const std::size_t begin = event.find("\"s\": Str(\"") + 10;
      return event.substr(begin, event.find('"', begin) - begin);
    };
    const Lines arrived = testing::read_events(options);
    ASSERT_EQ(arrived.size(), 2U) << input.text;
    EXPECT_EQ(text_of(arrived[0]), "the \u00fc of Z\u00fcrich and others");
    EXPECT_EQ(text_of(arrived[1]), "\u20ac 100 for the caf\u00e9 at the corner");
    const Lines sorted = testing::read_events(*open_ordered_reader(options).value(), 10);
    EXPECT_EQ(sorted, (Lines{arrived[1], arrived[0]})) << input.text;
    const std::vector<ReaderOptions> both{options, options};
    const Lines merged = testing::read_events(*open_merged_reader(both).value(), 3);
    EXPECT_EQ(merged, (Lines{arrived[0], arrived[1], arrived[0], arrived[1]})) << input.text;
  }
}

}  // namespace
}  // namespace varpulis::codec
