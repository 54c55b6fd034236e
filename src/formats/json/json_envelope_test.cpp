// Members beside `data`, bare NaN, and the members that name a type.
#include <gtest/gtest.h>

#include "formats/testing/outcome.h"
#include "formats/testing/told_of.h"

namespace varpulis::codec {
namespace {

using testing::input_named;
using testing::outcome_of;
using Lines = std::vector<std::string>;

std::string repeated(std::string_view line, int times) {
  std::string text;
  for (int i = 0; i < times; ++i) text.append(line).push_back('\n');
  return text;
}

testing::Reading reading_fields(std::initializer_list<std::string_view> fields) {
  testing::Reading reading{.projection = {}};
  for (const std::string_view field : fields) reading.projection.add_field("T", field);
  return reading;
}

// So many lines reach the general path, the learnt layouts and the runs.
constexpr int many = 300;

TEST(JsonEnvelope, members_beside_data_are_fields_and_the_inner_one_wins) {
  for (const char* const line :
       {R"({"event_type": "T", "site": "a", "v": 0, "data": {"v": 1, "w": 2}, "w": 0, "hop": 3})",
        R"({"site": "a", "v": 0, "data": {"v": 1, "w": 2}, "w": 0, "hop": 3, "event_type": "T"})",
        R"({"event_type": "U", "site": "a", "v": 0, "data": {"v": 1, "w": 2}, "hop": 3, "_event_type": "T"})"}) {
    EXPECT_EQ(outcome_of(input_named("a.jsonl", repeated(line, many)),
                         reading_fields({"site", "v", "w", "hop", "data", "event_type"}))
                  .events,
              Lines(many, R"(T @0 {"site": Str("a"), "v": Int(1), "w": Int(2), "hop": Int(3)})"))
        << line;
  }
}

TEST(JsonEnvelope, whole_events_gain_only_what_the_program_names) {
  const std::string text =
      repeated(R"({"event_type": "T", "timestamp": 5, "site": "a", "data": {"v": 1}, "hop": 3})", many);
  testing::Reading reading = reading_fields({"timestamp"});
  reading.projection.add_everything("T");
  reading.projection.add_field("Other", "site");
  EXPECT_EQ(outcome_of(input_named("a.jsonl", text), reading).events, Lines(many, R"(T @5000000 {"v": Int(1)})"));
  ReaderOptions options = input_named("a.jsonl", text);
  EXPECT_EQ(outcome_of(options).events, Lines(many, R"(T @5000000 {"v": Int(1)})"));
  options.decode.names_read = {"hop"};
  EXPECT_EQ(outcome_of(options).events, Lines(many, R"(T @5000000 {"v": Int(1), "hop": Int(3)})"));
}

TEST(JsonEnvelope, a_list_is_unwrapped_although_the_program_uses_its_name) {
  ReaderOptions options = input_named("a.json", R"({"object": "list", "data": [{"data": 1}, {"data": 2}]})");
  options.decode.names_read = {"data"};
  EXPECT_EQ(outcome_of(options).events, (Lines{R"(T @0 {"data": Int(1)})", R"(T @0 {"data": Int(2)})"}));
  EXPECT_EQ(outcome_of(options, {.from = testing::released_place(options, 1)}).events, Lines{});
  options.text = R"({"data": [{"type": "A"}, {"type": "B"}]})";
  EXPECT_EQ(outcome_of(options).events.size(), 1U) << "the program can mean only the list";
  options.decode.event_type.clear();
  EXPECT_EQ(outcome_of(options).events, (Lines{"A @0 {}", "B @0 {}"}));
}

TEST(JsonNotFinite, is_null_and_counted_once_in_every_shape_of_input) {
  const std::string record = R"({"a": NaN, "b": [-Infinity, +inf, {"c": nan}], "d": "NaN", "e": -nan, "type": "T"})";
  const Lines expected = {R"(T @0 {"a": Null, "b": [Null, Null, {"c": Null}], "d": Str("NaN"), "e": Null})"};
  for (const std::string& text : {record, "[" + record + "]", R"({"Records": [)" + record + "]}"}) {
    for (const bool sorts : {false, true}) {
      ReaderOptions options = input_named("a.json", text);
      options.equal_times = EqualTimes::reverse;
      const testing::Outcome outcome = outcome_of(options, {.sorts = sorts});
      EXPECT_EQ(outcome.events, expected) << text;
      EXPECT_EQ(outcome.counts.values_not_finite, 5U) << text;
      EXPECT_TRUE(outcome.says("read as null"));
    }
  }
}

TEST(JsonNotFinite, is_counted_among_lines_that_are_laid_out_alike) {
  const std::string usual = repeated(R"({"type": "Tick", "price": 1.5, "a": 1})", 100);
  const std::string text = usual +
                           R"({"type": "Tick", "price": Infinity, "a": 1})"
                           "\n" +
                           usual;
  EXPECT_EQ(outcome_of(input_named("a.jsonl", text)).counts.values_not_finite, 1U);
  EXPECT_EQ(testing::difference_of_ways(text, {}, 50, true), "");
}

TEST(JsonNotFinite, other_words_remain_errors) {
  for (const char* const word : {"nano", "in", "Infinit", "+1", "-", "--inf", "undefined"})
    EXPECT_EQ(outcome_of(input_named("a.jsonl", fmt::format("{{\"a\": {}}}\n", word))).bad.size(), 1U) << word;
}

TEST(JsonNotFinite, remains_a_bad_record_in_an_input_that_a_release_began) {
  const ReaderOptions options = input_named("a.jsonl", "{\"v\": 1}\n{\"v\": NaN}\n{\"v\": 3}\n{\"v\": 4}\n");
  const testing::Outcome resumed = outcome_of(options, {.from = testing::released_place(options, 2)});
  EXPECT_EQ(resumed.events, Lines{R"(T @0 {"v": Int(4)})"});
  EXPECT_EQ(outcome_of(options, {.from = resumed.places}).events, Lines{});
}

ReaderOptions with_explicit_type(std::string name, std::string text) {
  ReaderOptions options = input_named(std::move(name), std::move(text));
  options.decode.is_event_type_explicit = true;
  return options;
}

TEST(ExplicitEventType, is_never_overridden_in_silence) {
  const auto said = [](const char* name, std::string text) {
    return outcome_of(with_explicit_type(name, std::move(text))).said;
  };
  EXPECT_EQ(said("a.jsonl", "{\"type\": \"card\"}\n"),
            "warning: a.jsonl: no event has the type that --event-type T specifies: records with `type` keep their own "
            "type, such as `card`. "
            "Use --type-field none to ignore it\n");
  EXPECT_TRUE(said("a.jsonl", repeated("{\"v\": 1}", many) + "{\"EventID\": 7}\n")
                  .starts_with("note: a.jsonl: --event-type T does not apply to all records: records with `EventID`"));
  EXPECT_NE(said("a.csv", "event_type,v\nU,1\n").find("records with `event_type`"), std::string::npos);
  EXPECT_NE(said("a.evt", "U {v: 1}\n").find("`.evt` lines keep their own type, such as `U`"), std::string::npos);
  EXPECT_EQ(said("a.jsonl", "{\"type\": \"T\"}\n{\"v\": 1}\n"), "");
}

TEST(ExplicitEventType, applies_to_all_records_if_type_members_are_ignored) {
  ReaderOptions options =
      with_explicit_type("a.jsonl", repeated(R"({"type": "card", "EventID": 7, "event_type": "U", "n": "5"})", many));
  options.decode.ignores_type_members = true;
  const testing::Outcome outcome = outcome_of(options);
  EXPECT_EQ(outcome.events,
            Lines(many, R"(T @0 {"type": Str("card"), "EventID": Int(7), "event_type": Str("U"), "n": Str("5")})"));
  EXPECT_EQ(outcome.said, "");
  options.path = "a.csv";
  options.text = "event_type,v\nU,1\n";
  EXPECT_EQ(outcome_of(options).events, Lines{R"(T @0 {"event_type": Str("U"), "v": Int(1)})"});
}

}  // namespace
}  // namespace varpulis::codec
