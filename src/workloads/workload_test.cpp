#include "workloads/workload.h"

#include <gtest/gtest.h>

#include "workloads/climate.h"
#include "workloads/random_numbers.h"

namespace varpulis::workloads {
namespace {

std::string lines(Workload& workload, int count) {
  std::string out;
  for (int i = 0; i < count; ++i) {
    append_event(out, workload.next(), EventFormat::jsonl);
    out += '\n';
  }
  return out;
}

TEST(Workload, is_the_same_for_the_same_seed_and_another_for_another) {
  for (const std::string_view name : schema_names()) {
    const auto first = make_workload(name, {.seed = 5, .anomaly_rate = 0.1});
    const auto again = make_workload(name, {.seed = 5, .anomaly_rate = 0.1});
    const auto other = make_workload(name, {.seed = 6, .anomaly_rate = 0.1});
    const std::string text = lines(*first, 200);
    EXPECT_EQ(text, lines(*again, 200)) << name;
    EXPECT_NE(text, lines(*other, 200)) << name;
  }
}

TEST(Workload, draws_the_host_before_the_subnet_with_every_compiler) {
  int logins = 0;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    RandomNumbers random(seed);
    random.next();  // the anomaly
    random.next();  // the account
    if (!random.chance(0.2)) continue;
    const std::uint64_t host = random.below(256);
    const std::string address = fmt::format("\"10.0.{}.{}\"", random.below(16), host);
    EXPECT_NE(lines(*make_workload("fraud", {.seed = seed, .anomaly_rate = 0}), 1).find(address), std::string::npos);
    ++logins;
  }
  EXPECT_GT(logins, 0);
}

TEST(Workload, honours_the_anomaly_rate) {
  for (const std::string_view name : {"fraud", "iot", "sysmon", "trading", "W1"}) {
    const auto none = make_workload(name, {.seed = 1, .anomaly_rate = 0});
    const auto some = make_workload(name, {.seed = 1, .anomaly_rate = 0.25});
    int anomalies = 0;
    for (int i = 0; i < 4000; ++i) {
      EXPECT_FALSE(none->next().is_anomaly) << name;
      anomalies += some->next().is_anomaly ? 1 : 0;
    }
    EXPECT_NEAR(anomalies, 1000, 150) << name;
  }
}

TEST(Workload, w1_cycles_prices_and_symbols) {
  const auto workload = make_workload("W1", {.seed = 1, .anomaly_rate = 0});
  for (int i = 0; i < 250; ++i) {
    const GeneratedEvent event = workload->next();
    EXPECT_EQ(event.type, "StockTick");
    EXPECT_DOUBLE_EQ(event.fields.find("price")->as_real(), 40 + i % 100);
  }
}

TEST(Workload, unknown_names_give_nothing) { EXPECT_EQ(make_workload("weather", {}), nullptr); }

TEST(Workload, declared_events_take_turns_and_have_their_fields) {
  const auto workload = make_declared_workload({{.name = "A", .fields = {{"n", "int"}, {"s", "str"}}},
                                                {.name = "B", .fields = {{"x", "float"}, {"ok", "bool"}}}},
                                               {.seed = 1, .anomaly_rate = 0});
  const GeneratedEvent a = workload->next(), b = workload->next(), c = workload->next();
  EXPECT_EQ(a.type + b.type + c.type, "ABA");
  EXPECT_EQ(a.fields.find("n")->kind(), data::Kind::integer);
  EXPECT_EQ(a.fields.find("s")->kind(), data::Kind::text);
  EXPECT_EQ(b.fields.find("x")->kind(), data::Kind::real);
  EXPECT_EQ(b.fields.find("ok")->kind(), data::Kind::boolean);
}

TEST(Climate, wears_out_and_shows_anomalies) {
  ClimateSimulation calm({.seed = 3, .anomaly_probability = 0, .degradation_per_tick = 0});
  ClimateSimulation troubled({.seed = 3, .anomaly_probability = 0.5, .degradation_per_tick = 0.0001});
  int anomalies = 0;
  for (int i = 0; i < 600; ++i) {
    for (const GeneratedEvent& event : calm.tick()) {
      EXPECT_FALSE(event.is_anomaly);
      if (event.type == "TemperatureReading") {
        EXPECT_LT(std::abs(event.fields.find("value")->as_real() - event.fields.find("base")->as_real()), 5.0);
      }
    }
    for (const GeneratedEvent& event : troubled.tick()) anomalies += event.is_anomaly ? 1 : 0;
  }
  EXPECT_GT(anomalies, 50);
  EXPECT_DOUBLE_EQ(troubled.degradation(), 0.06);
  EXPECT_DOUBLE_EQ(calm.degradation(), 0);
}

}  // namespace
}  // namespace varpulis::workloads
