// Results of patterns that are built only after the next filter, or incrementally.
#include <cmath>

#include "engine/testing/mixed_events.h"

namespace varpulis::engine {
namespace {

TEST(LateResults, equal_those_that_are_built_for_every_match) {
  for (const char* pattern : {"all A as r .partition_by(g)", "B as b -> all A as r -> C as c"}) {
    for (const char* filter : {".where(count(r) > 2 and r.v > 10)", ".where(r.v > 10) .where(len(collect(r.k)) > 1)",
                               ".where(avg(r.v) > 9 and collect(r.v)[0] > 3)", ".where(r.v > 10 or r.k == \"key1\")"}) {
      const std::string program = fmt::format(
          "stream S = {} .within(1m) {} .emit(ks: collect(r.k), ns: collect(r.n), top: p95(r.v))", pattern, filter);
      for (const std::uint32_t odd_every : {6U, 1000U}) {
        const testing::MixedEvents events{.odd_every = odd_every};
        testing::expect_same_outputs(program, program, events);
        const testing::Outcome late = testing::run(program, events.count, events, 50, {});
        const testing::Outcome early =
            testing::run(program, events.count, events, 50, {}, SIZE_MAX, {.fast_paths = false});
        EXPECT_EQ(late.counts, early.counts) << program;
      }
    }
  }
}

TEST(LateResults, the_variance_of_a_long_repetition_is_exact) {
  // The sample variance of n consecutive integers is n (n + 1) / 12, whatever their offset.
  const auto add = [](data::EpochBuilder& builder, std::size_t i) {
    data::TypeBuilder& type = builder.type("A");
    type.field("v")->real(type.row(), 1e9 + static_cast<double>(i));
    builder.end_event(type, {static_cast<std::int64_t>(i) * ns_per_s});
  };
  const std::string program =
      "stream S = all A as r .within(1m) .where(count(r) > 16)"
      " .emit(is_exact: variance(r.v) == count(r) * (count(r) + 1) / 12.0 and stddev(r.v) == sqrt(variance(r.v)))";
  for (const std::size_t restart_every : {std::size_t{3}, SIZE_MAX}) {
    const std::string outputs = testing::run(program, 200, add, 7, {}, restart_every).in_order;
    EXPECT_NE(outputs.find("true"), std::string::npos);
    EXPECT_EQ(outputs.find("false"), std::string::npos);
  }
}

}  // namespace
}  // namespace varpulis::engine
