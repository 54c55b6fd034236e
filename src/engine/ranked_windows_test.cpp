// Windows that keep only their best rows, compared with windows that keep all of them.
#include <random>

#include "engine/testing/program_run.h"

namespace varpulis::engine {
namespace {

/// Few distinct numbers, for many ties; one value in `odd_every` is of another type.
data::Value random_sort_key(std::mt19937& random, std::uint32_t odd_every) {
  using data::Value;
  const auto number = static_cast<std::uint32_t>(random() % 12);
  if (random() % odd_every != 0) return random() % 4 == 0 ? Value::real(number / 2.0) : Value::integer(number);
  const std::array odd{Value(),
                       Value::null(),
                       Value::real(std::numeric_limits<double>::quiet_NaN()),
                       Value::boolean(true),
                       Value::text(std::to_string(number)),
                       Value::duration(number),
                       Value::timestamp({number})};
  return odd[random() % odd.size()];
}

void expect_same_ranking(const std::string& program, std::uint32_t odd_every) {
  SCOPED_TRACE(fmt::format("{}, odd_every {}", program, odd_every));
  constexpr std::size_t count = 400;
  std::mt19937 random(odd_every);
  const auto add = [&](data::EpochBuilder& builder, std::size_t i) {
    if (i == 0) random.seed(odd_every);
    data::TypeBuilder& type = builder.type("T");
    const auto n = static_cast<std::int64_t>(i);
    type.field("n")->integer(type.row(), n);
    type.field("k")->integer(type.row(), static_cast<std::int64_t>(random() % 3));
    for (const char* name : {"v", "w"}) {
      if (auto* column = type.field(name)) column->value(type.row(), random_sort_key(random, odd_every));
    }
    builder.end_event(type, {n * ns_per_s});
  };
  const testing::Outcome all = testing::run(program, count, add, 1, {}, SIZE_MAX, {.fast_paths = false});
  const testing::Outcome best = testing::run(program, count, add, count, {});
  const testing::Outcome restarted = testing::run(program, count, add, 7, {}, 1);
  EXPECT_FALSE(all.in_order.empty());
  EXPECT_EQ(best.in_order, all.in_order);
  EXPECT_EQ(restarted.in_order, all.in_order);
  EXPECT_EQ(restarted.counts, best.counts);
}

TEST(RankedWindows, give_the_results_of_whole_windows) {
  for (const char* window : {"20", "40s", "1m, early: 10s", "session: 6s", "20s, sliding: 10s"}) {
    for (const char* ranking : {".order_by(v) .first()", ".order_by(v desc) .limit(4)", ".order_by(v, w) .limit(2)",
                                ".order_by(v) .limit(1, per: w)", ".top(3, by: v desc, w)"}) {
      for (const std::uint32_t odd_every : {2U, 9U, 1000U})
        expect_same_ranking(fmt::format("stream S = T .partition_by(k) .window({}) {} .emit(n: n)", window, ranking),
                            odd_every);
    }
  }
}

/// One open window that has received the values 0 to 99.
struct OpenRanking {
  explicit OpenRanking(std::string_view ranking, const CompileOptions& options = {})
      : engine(plan_of(ranking, options), {}, record) {
    data::EpochBuilder builder(engine.projection());
    for (std::int64_t v = 0; v < 100; ++v) {
      data::TypeBuilder& type = builder.type("T");
      type.field("v")->integer(type.row(), v);
      builder.end_event(type, {v});
    }
    engine.feed(builder.finish());
  }
  static std::shared_ptr<const plan::Plan> plan_of(std::string_view ranking, const CompileOptions& options = {}) {
    const std::string program = fmt::format("stream S = T .window(1h) {} .emit(v: v)", ranking);
    return compile("main.vpl", program, testing::every_extension(), options).plan;
  }
  [[nodiscard]] std::uint64_t rows() const { return engine.statistics().streams[0].operators[0].state.rows; }

  testing::Record record;
  Engine engine;
};

TEST(RankedWindows, keep_n_rows) {
  EXPECT_EQ(OpenRanking(".order_by(v desc) .limit(3)").rows(), 3U);
  EXPECT_EQ(OpenRanking(".top(5, by: v)").rows(), 5U);
}

TEST(RankedWindows, keep_all_rows_for_explanations) {
  CompileOptions options;
  options.explains = true;
  EXPECT_EQ(OpenRanking(".order_by(v desc) .limit(3)", options).rows(), 100U);
  EXPECT_EQ(OpenRanking(".top(5, by: v)", options).rows(), 100U);
}

TEST(RankedWindows, continue_from_state_that_has_the_needed_rows) {
  for (const char* before : {"", ".top(10, by: v desc)", ".order_by(v desc) .limit(2)"}) {
    OpenRanking open(before);
    const auto changes = open.engine.reload(OpenRanking::plan_of(".top(2, by: v desc)"));
    ASSERT_TRUE(changes);
    EXPECT_EQ(changes->front().fate, plan::StreamChange::Fate::goes_on) << before;
    EXPECT_EQ(open.rows(), 2U);
    open.engine.finish();
    EXPECT_EQ(open.record.in_order, "S 99 {v: 99}\nS 98 {v: 98}\n");
  }
}

TEST(RankedWindows, report_a_reset_if_discarded_rows_are_needed) {
  for (const char* after : {"", ".top(10, by: v desc)", ".top(2, by: v)", ".top(2, by: w desc)"}) {
    OpenRanking open(".top(2, by: v desc)");
    const auto changes = open.engine.reload(OpenRanking::plan_of(after));
    ASSERT_TRUE(changes);
    EXPECT_EQ(changes->front().fate, plan::StreamChange::Fate::begins_anew) << after;
    EXPECT_EQ(open.rows(), 0U);
  }
}

}  // namespace
}  // namespace varpulis::engine
