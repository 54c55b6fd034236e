// make_nested_json_writer(): JSON Lines with the fields in an object `data`.
#include <gtest/gtest.h>

#include "data/result_marks.h"
#include "formats/json/json_writer.h"
#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

/// Of `.evt` lines that are all of one type.
data::Rows rows_of_evt(const std::string& text) {
  ReaderOptions options = testing::text_options(text);
  options.format = &evt_format();
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  const auto reader = open_reader(options);
  EXPECT_TRUE(reader.value()->read(builder, 100).ok());
  return builder.finish().types.at(0);
}

/// All rows at once, which has to be the same as one by one.
std::string nested_text(const data::Rows& rows) {
  std::string whole, one_by_one;
  make_nested_json_writer()->write(rows, 0, rows.size(), whole);
  const std::unique_ptr<OutputWriter> writer = make_nested_json_writer();
  for (std::size_t i = 0; i < rows.size(); ++i) writer->write(rows, i, 1, one_by_one);
  EXPECT_EQ(whole, one_by_one);
  return whole;
}

/// Lines of the type T and the time 0 that go on with these texts.
std::string lines_ending(std::initializer_list<std::string> rests) {
  std::string text;
  for (const std::string& rest : rests)
    text += R"({"event_type": "T", "timestamp": "1970-01-01T00:00:00Z", )" + rest + "}\n";
  return text;
}

TEST(NestedWriter, puts_the_fields_into_data) {
  EXPECT_EQ(nested_text(rows_of_evt(R"(@1500 Tick { a: 1, b: 2.0, c: "x", d: true, e: null, f: [1, {k: 2}] })")),
            R"({"event_type": "Tick", "timestamp": "1970-01-01T00:00:01.500Z", )"
            R"("data": {"a": 1, "b": 2.0, "c": "x", "d": true, "e": null, "f": [1, {"k": 2}]}})"
            "\n");
}

TEST(NestedWriter, writes_an_empty_object_for_no_fields) {
  EXPECT_EQ(nested_text(rows_of_evt("T {}\nT {}")), lines_ending({R"("data": {})", R"("data": {})"}));
}

TEST(NestedWriter, begins_with_the_first_field_that_a_row_has) {
  EXPECT_EQ(
      nested_text(rows_of_evt("T { a: 1, b: 2 }\nT { b: 3 }\nT {}\nT { a: 4 }")),
      lines_ending({R"("data": {"a": 1, "b": 2})", R"("data": {"b": 3})", R"("data": {})", R"("data": {"a": 4})"}));
}

TEST(NestedWriter, keeps_the_envelope_beside_fields_that_are_called_like_it) {
  EXPECT_EQ(nested_text(rows_of_evt(R"(T { event_type: 5, timestamp: "z", data: 1 })")),
            lines_ending({R"("data": {"event_type": 5, "timestamp": "z", "data": 1})"}));
}

TEST(NestedWriter, puts_marks_beside_the_time) {
  data::Rows rows = rows_of_evt("T { a: 1 }\nT { a: 2 }\nT {}");
  auto keys = std::make_shared<data::Keys>(*rows.keys);
  keys->flags.push_back(0);
  keys->flags.push_back(data::Keys::truncated);
  keys->flags.push_back(data::Keys::inferred | data::Keys::truncated | data::Keys::rounded | data::early_result |
                        data::partial_result);
  rows.keys = std::move(keys);
  EXPECT_EQ(
      nested_text(rows),
      lines_ending(
          {R"("data": {"a": 1})", R"("_truncated": true, "data": {"a": 2})",
           R"("_inferred": true, "_truncated": true, "_rounded": true, "_early": true, "_partial": true, "data": {})"}));
}

TEST(NestedWriter, writes_long_and_escaped_texts) {
  // Each is longer than all before it, so that the writer needs more room in the middle of a row.
  const std::string plain(5000, 'p'), escaped = std::string(50'000, 'e') + R"(\"\\\n)", name(200, 'n');
  const std::string text = "T { a: \"" + plain + "\", b: 1 }\nT { a: \"" + escaped + "\", b: 2 }\n" +
                           R"(T { a: "q\"\t", )" + name + ": \"12 bytes, ok\" }";
  EXPECT_EQ(
      nested_text(rows_of_evt(text)),
      lines_ending({R"("data": {"a": ")" + plain + R"(", "b": 1})", R"("data": {"a": ")" + escaped + R"(", "b": 2})",
                    R"("data": {"a": "q\"\t", ")" + name + R"(": "12 bytes, ok"})"}));
}

TEST(NestedWriter, keeps_the_order_that_each_row_has) {
  const data::Rows rows = rows_of_evt("T { a: 1, b: 2 }\nT { b: 3, a: 4 }\nT {}\nT { c: 5, b: 6 }");
  ASSERT_GT(rows.batch->shapes.size(), 1U);
  EXPECT_EQ(nested_text(rows), lines_ending({R"("data": {"a": 1, "b": 2})", R"("data": {"b": 3, "a": 4})",
                                             R"("data": {})", R"("data": {"c": 5, "b": 6})"}));
}

}  // namespace
}  // namespace varpulis::codec
