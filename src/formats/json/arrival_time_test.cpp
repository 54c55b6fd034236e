// Live input: events without a time have that of their arrival, whether they are read by their layout or not.
#include <gtest/gtest.h>

#include "codec/testing/chance.h"
#include "formats/json/text_decoder.h"
#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

constexpr std::int64_t first_arrival_ms = 1'700'000'000'000;

/// Lines that come at once.
struct Delivery {
  std::string lines;
  EventTime arrival, not_after = EventTime::max();
};

struct Arrived {
  std::vector<std::string> events, said;
  ReadCounts counts;
};

Arrived read_deliveries(const std::vector<Delivery>& deliveries, DecodeOptions options, bool fast_paths) {
  options.fast_paths = fast_paths;
  testing::BadRecordLog log;
  Faults faults({.source = "input", .sink = &log});
  faults.times.is_judged = true;
  TextDecoder decoder(options, faults);
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  Arrived arrived;
  for (const Delivery& delivery : deliveries) {
    faults.times.arrival = delivery.arrival;
    faults.times.not_after = delivery.not_after;
    const auto padded = std::make_shared<const std::string>(delivery.lines + std::string(Input::padding, '\n'));
    const std::shared_ptr<const void> owner = padded;
    const Chunk chunk{
        .bytes = {padded->data(), delivery.lines.size()}, .is_last = true, .has_paused = true, .owner = &owner};
    EXPECT_EQ(decoder.decode(chunk, builder, 100'000), delivery.lines.size());
    testing::append_events(builder.finish(), arrived.events);
  }
  const ReadCounts counts = arrived.counts = faults.counts;
  arrived.said = log.lines;
  for (const Finding& finding : faults.findings()) arrived.said.push_back(finding.text);
  arrived.said.push_back(fmt::format("{} events, {} bad; times: {} unread, {} back, {} forward, {} none, last {}",
                                     counts.events, counts.bad_records, counts.times_unread, counts.times_back,
                                     counts.times_forward, faults.untimed, faults.times.last.ns));
  return arrived;
}

/// The first three have no time; the others have one that may be too far ahead, or none that can be read.
std::string arriving_line(bool is_json, std::size_t sort, std::size_t number, std::int64_t ms) {
  switch (sort) {
    case 0:
      return fmt::format(fmt::runtime(is_json ? R"({{"event_type": "T", "data": {{"n": {}, "s": "x"}}}})"
                                              : R"(T {{ n: {}, s: "x" }})"),
                         number);
    case 1:
      return fmt::format(fmt::runtime(is_json ? R"({{"event_type": "U", "n": {}.5}})" : "U {{ n: {}.5 }}"), number);
    case 2: return fmt::format(fmt::runtime(is_json ? R"({{"type": "T", "n": "{}"}})" : R"(T {{ n: "{}" }})"), number);
    case 3:
      return fmt::format(
          fmt::runtime(is_json ? R"({{"event_type": "T", "timestamp": {}, "n": {}}})" : "@{} T {{ n: {} }}"), ms,
          number);
    case 4:
      return fmt::format(
          fmt::runtime(is_json ? R"({{"event_type": "T", "when": {}, "n": {}}})" : "T {{ when: {}, n: {} }}"), ms,
          number);
    default: return is_json ? R"({"event_type": "T", "timestamp": "soon", "n": 1})" : R"(T { when: "soon", n: 1 })";
  }
}

std::vector<Delivery> deliveries_by_chance(testing::Chance& chance, bool is_json) {
  std::vector<Delivery> deliveries(2 + chance.below(6));
  const std::size_t rarity = 2 + chance.below(60);
  std::size_t sort = chance.below(5);
  for (Delivery& delivery : deliveries) {
    const auto near = [&chance] { return first_arrival_ms + static_cast<std::int64_t>(chance.below(1000)); };
    delivery.arrival = {near() * ns_per_ms};
    if (chance.one_in(2)) delivery.not_after = {(near() + 600) * ns_per_ms};  // now and then before the arrival
    for (std::size_t i = chance.one_in(3) ? 1 : chance.below(80); i > 0; --i) {
      if (chance.one_in(rarity)) sort = chance.below(6);
      const std::size_t number = chance.below(2000);
      delivery.lines += arriving_line(is_json, sort, number, near()) + "\n";
    }
  }
  return deliveries;
}

TEST(ArrivalTime, layouts_read_the_same_as_the_general_way) {
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    testing::Chance chance(seed);
    const std::vector<Delivery> deliveries = deliveries_by_chance(chance, seed % 2 == 0);
    DecodeOptions options;
    if (chance.one_in(5)) options.time_field = "when";
    const Arrived quick = read_deliveries(deliveries, options, true),
                  general = read_deliveries(deliveries, options, false);
    ASSERT_EQ(quick.events, general.events) << "seed " << seed;
    ASSERT_EQ(quick.said, general.said) << "seed " << seed;
  }
}

TEST(ArrivalTime, is_that_of_events_without_one_unless_it_is_too_far_ahead) {
  for (const bool is_json : {true, false}) {
    std::string lines;
    for (int i = 0; i < 50; ++i) lines += arriving_line(is_json, 0, 7, 0) + "\n";
    const std::vector<Delivery> deliveries = {{.lines = lines, .arrival = {1000}},
                                              {.lines = lines, .arrival = {2000}, .not_after = {2000}},
                                              {.lines = lines, .arrival = {3000}, .not_after = {2999}}};
    std::vector<std::string> expected(50, R"(T @1000 {"n": Int(7), "s": Str("x")})");
    expected.resize(100, R"(T @2000 {"n": Int(7), "s": Str("x")})");
    const Arrived arrived = read_deliveries(deliveries, {}, true);
    EXPECT_EQ(arrived.events, expected);
    EXPECT_EQ(arrived.counts.bad_records, 50U);
    EXPECT_EQ(arrived.counts.times_forward, 2U);  // for two arrivals: bad records count nothing else
  }
}

TEST(ArrivalTime, replaces_a_sql_time_column_only_in_the_journals_of_earlier_releases) {
  DecodeOptions options{.event_type = "T"};
  options.declared_times = {{.event = "T", .field = "ts", .spelling = {.is_sql_column = true}}};
  const std::vector<Delivery> deliveries{
      {.lines = "{\"ts\": 1}\n{\"n\": 2}\n{\"ts\": null}\nT { ts: \"soon\" }\n", .arrival = {7}}};
  EXPECT_EQ(read_deliveries(deliveries, options, true).counts.bad_records, 3U);
  options.accepts_untimed_rows = true;
  const Arrived replayed = read_deliveries(deliveries, options, true);
  ASSERT_EQ(replayed.events.size(), 4U);
  EXPECT_TRUE(replayed.events.back().starts_with("T @7 "));
}

}  // namespace
}  // namespace varpulis::codec
