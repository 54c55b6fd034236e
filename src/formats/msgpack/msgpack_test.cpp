#include <gtest/gtest.h>

#include "codec/writer.h"
#include "formats/testing/read_all.h"

namespace varpulis::formats {
namespace {

using data::Value;
using namespace std::string_literals;

/// What one value in these bytes is, in JSON.
std::string json_of(std::string_view bytes) {
  std::string json;
  const auto text = codec::testing::file_format("msgpack")->message_as_json(bytes, json);
  return text ? std::string(*text) : "damaged";
}

/// Bytes by the tables of the specification.
TEST(MessagePack, reads_every_kind) {
  for (const auto& [bytes, json] : std::initializer_list<std::pair<std::string, std::string>>{
           {"\x00"s, "0"}, {"\x7f", "127"}, {"\xff", "-1"}, {"\xe0", "-32"}, {"\xc0", "null"}, {"\xc2", "false"}, {"\xc3", "true"},
           {"\xcc\x80", "128"}, {"\xcd\x01\x00"s, "256"}, {"\xce\x00\x01\x00\x00"s, "65536"}, {"\xcf\xff\xff\xff\xff\xff\xff\xff\xff", "18446744073709551615"},
           {"\xd0\x80", "-128"}, {"\xd1\xff\x00"s, "-256"}, {"\xd2\xff\xff\x00\x00"s, "-65536"}, {"\xd3\x80\x00\x00\x00\x00\x00\x00\x00"s, "-9223372036854775808"},
           {"\xca\x3f\xc0\x00\x00"s, "1.5"}, {"\xcb\x3f\xf8\x00\x00\x00\x00\x00\x00"s, "1.5"}, {"\xcb\x7f\xf0\x00\x00\x00\x00\x00\x00"s, "null"},
           {"\xa2 \"", "\" \\\"\""}, {"\xd9\x01x", "\"x\""}, {"\xda\x00\x01x"s, "\"x\""}, {"\xdb\x00\x00\x00\x01x"s, "\"x\""},
           {"\xc4\x01x", "\"x\""}, {"\xc4\x02\xff\xfe", "\"//4=\""}, {"\x92\x01\x90", "[1, []]"}, {"\xdc\x00\x01\x01"s, "[1]"},
           {"\x82\xa1k\x80\x07\xc0", R"({"k": {}, "7": null})"}, {"\xde\x00\x01\xa1k\x01"s, R"({"k": 1})"},
           {"\xd6\xff\x00\x00\x00\x01"s, "\"1970-01-01T00:00:01Z\""}, {"\xd7\xff\x77\x35\x94\x00\x00\x00\x00\x01"s, "\"1970-01-01T00:00:01.500Z\""},
           {"\xc7\x0c\xff\x1d\xcd\x65\x00\xff\xff\xff\xff\xff\xff\xff\xff"s, "\"1969-12-31T23:59:59.500Z\""}, {"\xd4\x05\x01", R"({"type": 5, "data": "AQ=="})"}}) {
    EXPECT_EQ(json_of(bytes), json);
  }
}

TEST(MessagePack, refuses_what_is_damaged) {
  for (const std::string& bytes : {""s, "\xc1"s, "\xa5x"s, "\xcd\x01"s, "\x92\x01"s, "\x81\xa1k"s, "\xdf\xff\xff\xff\xff\x01"s, "\xc7\x04"s, std::string(100, '\x91')}) EXPECT_EQ(json_of(bytes), "damaged");
  EXPECT_EQ(json_of("\x01\x02"), "damaged");
  EXPECT_EQ(json_of(std::string(60, '\x81') + std::string(61, '\x01')), "damaged") << "keys within keys";
}

TEST(MessagePack, writes_the_fewest_bytes) {
  const auto written = [](const Value& value) {
    std::string bytes;
    const data::Projection everything = data::Projection::all();
    data::EpochBuilder builder(everything);
    data::TypeBuilder& type = builder.type("T");
    type.field("#")->value(type.row(), value);
    builder.end_event(type, EventTime{0});
    const data::Epoch epoch = builder.finish();
    codec::testing::file_format("msgpack")->make_writer({})->write(epoch.types[0], 0, 1, bytes);
    return bytes.substr(bytes.find('#') + 1);
  };
  EXPECT_EQ(written(Value::integer(127)), "\x7f");
  EXPECT_EQ(written(Value::integer(128)), "\xcc\x80");
  EXPECT_EQ(written(Value::integer(256)), "\xcd\x01\x00"s);
  EXPECT_EQ(written(Value::integer(-32)), "\xe0");
  EXPECT_EQ(written(Value::integer(-33)), "\xd0\xdf");
  EXPECT_EQ(written(Value::integer(-129)), "\xd1\xff\x7f");
  for (const std::int64_t number : {INT64_MIN, INT64_MAX, std::int64_t{-2147483649}, std::int64_t{-2147483648}, std::int64_t{-32769}, std::int64_t{65535}, std::int64_t{65536}, std::int64_t{4294967296}}) {
    EXPECT_EQ(json_of(written(Value::integer(number))), fmt::format("{}", number));
  }
  for (const std::size_t size : {0, 31, 32, 255, 256, 65535, 65536}) EXPECT_EQ(json_of(written(Value::text(std::string(size, 'x')))), fmt::format("\"{}\"", std::string(size, 'x')));
  EXPECT_EQ(json_of(written(Value::array(data::Array(16, Value::real(0.5))))).size(), 16 * 5U);
}

}  // namespace
}  // namespace varpulis::formats
