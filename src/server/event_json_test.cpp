#include "server/event_json.h"
#include "codec/padding.h"
#include "formats/json/scanned_lines.h"
#include "formats/json/text_decoder.h"
#include "formats/testing/read_all.h"

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "codec/testing/chance.h"

namespace varpulis::server {
namespace {

using codec::testing::Chance;

std::string text_of(const Result<EventList>& list) {
  if (!list) return list.error().message();
  return fmt::format("{}|{}", fmt::join(list->events, "\n"), fmt::join(list->errors, "\n"));
}
std::string one(std::string body) { return text_of(event_of_body(body)); }
std::string many(std::string body, bool fast_paths = true) { return text_of(events_of_body(body, fast_paths)); }

TEST(EventJson, puts_fields_into_data_and_leaves_flat_events_as_they_are) {
  EXPECT_EQ(one(R"({"fields":{"a":1},"note":2,"timestamp":5,"event_type":"T"})"),
            R"({"event_type": "T", "timestamp": 5, "data": {"a":1})"
            "\n"
            R"(,"note":2}|)");
  EXPECT_EQ(
      one(R"({"id":7,"@timestamp":1,"data":{},"_event_type":"U","event_type":"T","fields":{"a":NaN} , "b" : [-inf]})"),
      R"({"event_type": "T", "data": {"a":NaN})"
      "\n"
      R"(,"id":7,"b" : [-inf]}|)");
  EXPECT_EQ(one(R"({"event_type":"","fields":{}})"), R"({"event_type": "", "data": {}}|)");
  EXPECT_EQ(one("{\"event_type\": \"T\",\n\"fields\": 5}\n"), R"({"event_type": "T", "fields": 5}|)");
}

TEST(EventJson, says_what_is_wrong_with_a_body) {
  EXPECT_EQ(one("[]"),
            "Invalid request body: expected a JSON object"
            R"(. Hint: send one event, such as {"event_type": "T", "fields": {"v": 1}}, )"
            "or use the batch route for several");
  EXPECT_EQ(one("{} x"),
            "Invalid request body: unexpected data after the event. Hint: send one event per request, or use the batch "
            "route");
  EXPECT_EQ(one("{}"), "Invalid request body: missing field `event_type`");
  EXPECT_EQ(one("{\"event_type\": \"\xff\"}"), "Invalid request body: not valid UTF-8");
  EXPECT_EQ(many(R"({"events": {}})"),
            "Invalid request body: field `events` is missing or is not an array"
            R"(. Hint: send a batch such as {"events": [{"event_type": "T", "fields": {"v": 1}}]})");
  EXPECT_EQ(many(R"({"events": [{"event_type": "T"} {}]})"),
            "Invalid request body: invalid JSON: expected ',' or ']'"
            R"(. Hint: send a batch such as {"events": [{"event_type": "T", "fields": {"v": 1}}]})");
  EXPECT_EQ(many(R"({"events": []} x)"), "Invalid request body: unexpected data after the JSON object");
}

TEST(EventJson, rejects_single_events_of_a_batch) {
  EXPECT_EQ(many(R"({"events": [5, {"event_type": "T"}, {"event_type": 1}]})"),
            R"({"event_type": "T"}|event 1: Invalid request body: expected a JSON object)"
            "\nevent 3: Invalid request body: field `event_type` must be a string, got a number");
}

constexpr const char* usual_values[] = {
    "1", "-7", "0.5", R"("T")", R"("a longer text than sixteen bytes")", "0.12345678901234567", "true"};
constexpr const char* unusual_values[] = {"1e5",
                                          "01",
                                          "1.",
                                          "-",
                                          "",
                                          " 1",
                                          "1 ",
                                          "nul",
                                          "null",
                                          R"("\n\"")",
                                          "\"caf\u00e9\"",
                                          R"("half)",
                                          "[1, {}]",
                                          "{}",
                                          R"({"event_type": "U"})",
                                          R"(1, "fields": {})",
                                          "1}",
                                          "12345678901234567890"};
constexpr const char* member_names[] = {
    "event_type", "event_type", "timestamp", "fields", "a", "a name of more than sixteen bytes", R"(\u0066ields)"};

/// An object with `?` in the place of each value.
std::string outline(Chance& chance, bool is_event) {
  const std::string colon = chance.one_in(2) ? ": " : ":";
  std::vector<std::string> members;
  if (is_event && !chance.one_in(9)) members.push_back(R"("event_type")" + colon + (chance.one_in(3) ? "?" : R"("T")"));
  for (std::size_t i = chance.below(4); i > 0; --i)
    members.push_back(fmt::format(R"("{}"{}?)", chance.of(member_names), colon));
  if (is_event && !chance.one_in(4)) {
    const auto place = members.begin() + static_cast<std::ptrdiff_t>(chance.below(members.size() + 1));
    members.insert(place, R"("fields")" + colon + outline(chance, false));
  }
  return fmt::format("{{{}}}", fmt::join(members, chance.one_in(2) ? ", " : ","));
}

TEST(EventJson, reads_events_that_are_laid_out_alike_as_any_others) {
  std::size_t accepted = 0;
  for (std::uint64_t seed = 0; seed < 2000; ++seed) {
    Chance chance(seed);
    const std::string outlines[] = {outline(chance, true), outline(chance, true)};
    std::string body = R"({"events": [)";
    for (std::size_t i = 0; i < 30; ++i) {
      if (i > 0) body += ", ";
      for (const char c : outlines[chance.below(2)]) {
        if (c != '?') body += c;
        else body += chance.one_in(100) ? chance.of(unusual_values) : chance.of(usual_values);
      }
    }
    body += "]}";
    if (chance.one_in(10)) body.resize(chance.below(body.size()));
    const std::string general = many(body, false);
    ASSERT_EQ(many(body), general) << "seed " << seed;
    accepted += general.starts_with('{') ? 1U : 0U;
  }
  EXPECT_GT(accepted, 500U);
}

std::string with_ids(std::string body, bool fast_paths) {
  const Result<EventList> list = events_of_body(body, fast_paths);
  std::string text = text_of(list);
  for (std::size_t i = 0; list && i < list->ids.size(); ++i)
    text += fmt::format(" {}={}", list->ids[i].event, list->ids[i].id);
  return text;
}

TEST(EventJson, reads_a_run_with_any_changed_byte_as_the_general_path_does) {
  for (const std::string_view shape :
       {R"({"event_type":"T","fields":{"a" :-?.5,"u":{"b":[true,"?",""]}},"timestamp":?,"id":"?"})",
        R"({"id": ?, "timestamp": "?", "a name of more than thirty-two bytes": null, "fields": {}, "event_type": "T"})",
        R"({"event_type": "T", "v": 0.1234567890123456?, "w": 123456789012345678901234567890?})"}) {
    std::string body = R"({"events": [)";
    for (int i = 0; i < 12; ++i) {
      for (const char c : shape) body += c == '?' ? std::to_string(i) : std::string(1, c);
      body += ", ";
    }
    body += "5]}";
    ASSERT_NE(many(body).find("|event 13: "), std::string::npos);
    // Covers the sample of the run and the events after it.
    for (std::size_t at = 8 * shape.size(); at < body.size(); ++at) {
      ASSERT_EQ(many(body.substr(0, at)), many(body.substr(0, at), false));
      for (const char c : "\"\\01.e-,:}] \t\n") {
        std::string changed = body;
        changed[at] = c;
        ASSERT_EQ(with_ids(changed, true), with_ids(changed, false)) << changed;
      }
    }
  }
}

/// The events and bad records of a list. Without `scanned` the decoder uses no shortcut at all.
std::vector<std::string> decoded_list(const EventList& list, std::shared_ptr<const codec::ScannedLines> scanned) {
  std::string text;
  for (const std::string_view event : list.events) {
    std::ranges::replace_copy(event, std::back_inserter(text), '\n', ' ');
    text += '\n';
  }
  const std::size_t size = text.size();
  codec::pad(text);
  codec::testing::BadRecordLog bad;
  codec::DecodeOptions options;
  options.is_utf8 = true;
  options.fast_paths = scanned != nullptr;
  codec::Faults faults({.source = "request", .sink = &bad});
  codec::TextDecoder decoder(options, faults);
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  const std::shared_ptr<const void> owner;
  codec::ScanCursor cursor{.scanned = std::move(scanned), .text = text.data()};
  for (codec::Chunk chunk{.bytes = {text.data(), size}, .is_last = true, .owner = &owner}; !chunk.bytes.empty();) {
    chunk.bytes.remove_prefix(decoder.decode_scanned(chunk, cursor, builder, 150));
    codec::testing::append_events(builder.finish(), bad.lines);
  }
  return bad.lines;
}

std::string batch_of_shapes(Chance& chance) {
  std::string body = R"({"events": [)", shape;
  for (int i = 0; i < 400; ++i) {
    if (i == 0 || chance.one_in(150)) {
      shape =
          chance.of({R"({"event_type": "T", "fields": {"n": #, "s": "$", "b": ?}})",
                     R"({"id":"$","fields":{"s":"$","n":#},"timestamp":#,"event_type":"U"})",
                     R"({"timestamp": #, "fields": {"x": #}, "timestamp": #, "fields": {"s": "$"}, "event_type": "T"})",
                     R"({"event_type": "$", "n": #, "event_type": "T"})", R"({"s": "$", "event_type": "T", "n": #})",
                     R"({"event_type": "T", "data": {"event_type": "$", "n": #}})",
                     R"({"event_type": "T", "other": #, "fields": {"n": #}})",
                     R"({"event_type": "T", "fields": {"a": [#], "m": {"s": "$"}}})"});
    }
    for (const char c : shape) {
      const bool is_odd = chance.one_in(200);
      if (c == '#') body += is_odd ? chance.of({"1e3", "12345678901234567", "null"}) : chance.of({"0", "-12", "3.125"});
      else if (c == '$') body += is_odd ? "a\\n" : chance.of({"", "a", "é", "a text that is not inline"});
      else if (c == '?') body += chance.of({"true", "false", "null"});
      else body += c;
    }
    body += chance.one_in(200) ? ", {}, " : ",\n";
  }
  return body + "5]}";
}

TEST(EventJson, the_decoder_gets_the_same_events_from_the_scan_of_a_batch) {
  std::size_t scanned_values = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    Chance chance(seed);
    std::string body = batch_of_shapes(chance);
    const EventList list = events_of_body(body).value();
    ASSERT_EQ(decoded_list(list, list.scanned), decoded_list(list, nullptr)) << seed;
    if (list.scanned) scanned_values += list.scanned->values.size();
  }
  EXPECT_GT(scanned_values, 40'000U);
}

}  // namespace
}  // namespace varpulis::server
