// Windows under a watermark whose rows partly arrive far behind the others, compared with sorted input.
#include <numeric>

#include "engine/testing/program_run.h"

namespace varpulis::engine {
namespace {

TEST(LaggingRows, give_the_results_of_sorted_input) {
  constexpr std::size_t count = 4000;
  // Two rows a second, so that there are ties. Every third one lags by up to ten minutes.
  const auto second_of = [](std::size_t n) {
    return static_cast<std::int64_t>(600 + n / 2 - (n % 3 == 0 ? n * 7919 % 600 : 0));
  };
  std::vector<std::size_t> arrival(count);
  std::iota(arrival.begin(), arrival.end(), 0U);
  std::vector<std::size_t> sorted = arrival;
  std::ranges::stable_sort(sorted, {}, second_of);
  const auto events_in = [&](const std::vector<std::size_t>& order) {
    return [&](data::EpochBuilder& builder, std::size_t i) {
      data::TypeBuilder& type = builder.type("T");
      type.field("n")->integer(type.row(), static_cast<std::int64_t>(order[i]));
      builder.end_event(type, {second_of(order[i]) * ns_per_s});
    };
  };
  for (const char* window : {".window(2m)", ".window(5m, sliding: 1m)", ".window(5m, sliding: 1m) .where(n % 5 > 0)"}) {
    for (const char* aggregates : {"x: collect(n), y: count()", "x: first(n), y: last(n)"}) {
      const std::string program = fmt::format(
          "stream S = T .watermark(out_of_order: 10m) {} .aggregate({}) .emit(x: x, y: y)", window, aggregates);
      const std::string expected = testing::run(program, count, events_in(sorted), count, {}).in_order;
      EXPECT_FALSE(expected.empty());
      EXPECT_EQ(testing::run(program, count, events_in(arrival), count, {}).in_order, expected) << program;
      EXPECT_EQ(testing::run(program, count, events_in(arrival), 300, {}, 2).in_order, expected) << program;
    }
  }
}

}  // namespace
}  // namespace varpulis::engine
