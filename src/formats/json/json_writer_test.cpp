#include <gtest/gtest.h>

#include "formats/json/json_writer.h"
#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

std::string write_all(const ReaderOptions& options) {
  auto reader = open_reader(options);
  EXPECT_TRUE(reader.ok());
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  auto writer = make_json_lines_writer();
  std::string out;
  for (;;) {
    const auto more = (*reader)->read(builder, 16);
    EXPECT_TRUE(more.ok());
    const data::Epoch epoch = builder.finish();
    std::vector<std::size_t> next(epoch.types.size(), 0);
    for (const std::uint32_t type : epoch.type_of_position) writer->write(epoch.types[type], next[type]++, 1, out);
    if (!*more) return out;
  }
}

TEST(JsonWriter, writes_one_object_per_line) {
  const std::string text =
      "@1500 T { a: 1, b: 2.0, c: \"x\\\"y\", d: nan, e: [1, 2.5, {k: null}], f: true }\n"
      "T {}\n"
      "@1us T {}\n@0.000001s T { event_type: 5, timestamp: z }";
  ReaderOptions options = testing::text_options(text);
  options.format = &evt_format();
  EXPECT_EQ(
      write_all(options),
      R"({"event_type": "T", "timestamp": "1970-01-01T00:00:01.500Z", "a": 1, "b": 2.0, "c": "x\"y", "d": null, "e": [1, 2.5, {"k": null}], "f": true})"
      "\n"
      R"({"event_type": "T", "timestamp": "1970-01-01T00:00:00Z"})"
      "\n"
      R"({"_event_type": "T", "_timestamp": "1970-01-01T00:00:00.000001Z", "event_type": 5, "timestamp": "z"})"
      "\n");
}

TEST(JsonWriter, escapes_strings_of_every_length) {
  const std::vector<std::vector<std::string_view>> cycles = {
      {R"(\\)"}, {"a", R"(\")", "é", "b", R"(\\)", R"(\\)"}, {"0123456789abcdefgh", R"(\\)"}};
  for (const auto& cycle : cycles) {
    std::string escaped, lines;
    for (std::size_t i = 0; escaped.size() < 2200; ++i) {
      escaped += cycle[i % cycle.size()];
      lines += R"({"event_type": "T", "timestamp": "1970-01-01T00:00:00Z", )";
      lines += fmt::format(R"("a": "{0}", "b": "{0}\u001f"}})", escaped) + '\n';
    }
    EXPECT_TRUE(write_all(testing::text_options(lines)) == lines) << cycle.front();
  }
}

TEST(JsonWriter, copies_numbers_that_are_dear_to_write) {
  std::string text = "price,place\n";
  for (int i = 0; i < 20; ++i) text += fmt::format("{}.25,{}.5200066\n", i, i);
  for (const bool is_asked : {true, false}) {
    data::Projection projection;
    projection.add_everything("T");
    projection.add_extras("T", "place", {.number_texts = is_asked, .codes = false});
    ReaderOptions options = testing::text_options(text);
    options.format = &csv_format();
    options.decode.event_type = "T";
    const auto reader = open_reader(options);
    ASSERT_TRUE(reader.ok());
    data::EpochBuilder builder(projection);
    ASSERT_TRUE((*reader)->read(builder, 100).ok());
    const data::Epoch epoch = builder.finish();
    const data::Batch& batch = *epoch.types[0].batch;
    EXPECT_TRUE(batch.find("price")->number_texts.empty());
    EXPECT_EQ(batch.find("place")->number_texts.size(), is_asked ? 20U : 0U);
    std::string out;
    make_json_lines_writer()->write(epoch.types[0], 3, 1, out);
    EXPECT_TRUE(out.ends_with("\"price\": 3.25, \"place\": 3.5200066}\n")) << out;
  }
}

TEST(JsonWriter, marks_rows_with_flags) {
  data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  for (int i = 0; i < 3; ++i) {
    data::TypeBuilder& type = builder.type("T");
    type.field("a")->integer(type.row(), i);
    builder.end_event(type, {i});
  }
  const data::Epoch epoch = builder.finish();
  data::Rows rows = epoch.types[0];
  auto keys = std::make_shared<data::Keys>(*rows.keys);
  for (const int flags : {0, data::Keys::inferred + 0, data::Keys::inferred | data::Keys::truncated}) {
    keys->flags.push_back(static_cast<std::uint8_t>(flags));
  }
  rows.keys = std::move(keys);
  std::string out;
  make_json_lines_writer()->write(rows, 1, 2, out);
  EXPECT_EQ(
      out,
      "{\"event_type\": \"T\", \"timestamp\": \"1970-01-01T00:00:00.000000001Z\", \"_inferred\": true, \"a\": 1}\n"
      "{\"event_type\": \"T\", \"timestamp\": \"1970-01-01T00:00:00.000000002Z\", \"_inferred\": true, \"_truncated\": "
      "true, \"a\": 2}\n");
}

TEST(JsonWriter, writes_what_the_reader_reads_back) {
  std::uint64_t seed = 11;
  const auto random = [&seed](std::uint64_t bound) {
    seed = seed * 6364136223846793005ULL + 1442695040888963407ULL;
    return (seed >> 33U) % bound;
  };
  std::string text;
  const char* values[] = {"1",
                          "-2.5e-7",
                          "\"short\"",
                          "\"a \\u0001 long \\\"text\\\" \\\\ with é and 😀\"",
                          "[1, [], {}]",
                          "{\"k\": [null, true]}",
                          "null",
                          "false",
                          "123456789.123",
                          "0.1",
                          "1e300",
                          "9223372036854775807",
                          "\"\"",
                          "\"2024-01-01T00:00:00Z\""};
  const char* names[] = {"a", "b", "event_type", "timestamp", "a b", "quote\\\"d", "type", "@timestamp"};
  for (int i = 0; i < 2000; ++i) {
    text += fmt::format("{{\"_event_type\": \"T{}\", \"_timestamp\": \"2024-01-{:02}T00:00:00.{:03}Z\"", random(2),
                        random(28) + 1, random(1000));
    for (std::size_t f = 0; f < 8; ++f) {
      if (random(3) != 0) text += fmt::format(", \"{}\": {}", names[f == 7 ? 0 : f], values[random(std::size(values))]);
    }
    text += "}\n";
  }
  ReaderOptions options = testing::text_options(text);
  options.format = &json_lines_format();
  const std::string written = write_all(options);
  ReaderOptions again = testing::text_options(written);
  again.format = &json_lines_format();
  const auto events = testing::read_events(options);
  EXPECT_EQ(events.size(), 2000U);
  EXPECT_EQ(testing::read_events(again), events);
  EXPECT_EQ(write_all(again), written);
}

}  // namespace
}  // namespace varpulis::codec
