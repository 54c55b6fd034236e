// Sliding windows that a digest follows, compared with windows that release all their rows.
#include "engine/testing/mixed_events.h"

namespace varpulis::engine {
namespace {

constexpr std::array windows{
    ".partition_by(g) .window(40s, sliding: 5s)",
    ".window(30, sliding: 4)",
    ".partition_by(g) .window(40s, sliding: 10s, align: true)",
    ".watermark(out_of_order: 5s) .partition_by(g) .window(40s, sliding: 10s)",
    ".watermark(out_of_order: 2s) .allowed_lateness(5s) .window(40s, sliding: 10s)",
};

void expect_digest_changes_nothing(std::string_view rest) {
  for (const char* window : windows) {
    const std::string program = fmt::format("stream S = A {} {}", window, rest);
    testing::expect_same_outputs(program, program, {.odd_every = 6});
    testing::expect_same_outputs(program, program, {.delay_max = 5});
  }
}

TEST(WindowDigest, aggregates_behind_row_wise_operators) {
  for (const char* row_wise :
       {".select(g, k, v)", ".where(v > 12)", ".where(v > 3) .select(g, k, v: v * 0.1) .where(v < 1.5)"}) {
    for (const char* aggregates : {"x: count(), y: sum(v)", "x: min(v), y: avg(v)", "x: first(k), y: last(k)",
                                   "x: mode(k), y: count_distinct(k)", "x: median(v), y: stddev(v)"})
      expect_digest_changes_nothing(fmt::format("{} .aggregate({}) .emit(x: x, y: y)", row_wise, aggregates));
  }
}

TEST(WindowDigest, ranks_behind_row_wise_operators) {
  for (const char* row_wise : {"", ".where(v > 12)", ".select(g, n, k, v: 0 - v)"}) {
    for (const char* ranking :
         {".top(1, by: v desc)", ".top(3, by: v, n desc)", ".order_by(v) .limit(2)", ".top(2, by: k)"})
      expect_digest_changes_nothing(fmt::format("{} {} .emit(n: n)", row_wise, ranking));
  }
}

TEST(WindowDigest, leaves_operators_that_read_the_bounds_of_the_window) {
  const std::string program =
      "stream S = A .window(40s, sliding: 10s, align: true) .select(age: window_end - timestamp) .aggregate(x: "
      "max(age))"
      " .emit(x: x)";
  testing::expect_same_outputs(program, program, {});
}

TEST(WindowDigest, passes_few_rows_to_the_next_operator) {
  const Compilation compilation =
      compile("main.vpl", "stream S = A .window(100, sliding: 1) .select(v) .aggregate(x: sum(v)) .emit(x: x)",
              testing::every_extension(), {});
  testing::Record record;
  Engine engine(compilation.plan, {}, record);
  data::EpochBuilder builder(engine.projection());
  const testing::MixedEvents events{.count = 1000};
  for (std::size_t i = 0; i < events.count; ++i) events(builder, i);
  engine.feed(builder.finish());
  const OperatorStatistics window = engine.statistics().streams[0].operators[0];
  EXPECT_GT(window.rows_out, 0U);
  EXPECT_LE(window.rows_out, 2 * window.rows_in);
}

}  // namespace
}  // namespace varpulis::engine
