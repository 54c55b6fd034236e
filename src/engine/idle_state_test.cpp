// State returns to its level when its keys have expired.
#include "engine/testing/program_run.h"

namespace varpulis::engine {
namespace {

/// Feeds events of the type A with a new key each, and now and then a B with the last key.
class Traffic {
 public:
  Traffic(const std::string& program, const EngineOptions& options, bool restarts = false)
      : compiled_(compile("main.vpl", program, testing::every_extension(), {})),
        options_(options),
        restarts_(restarts) {}

  void feed(std::int64_t events, std::int64_t seconds) {
    for (std::int64_t i = 1; i <= events; ++i) {
      const bool is_b = i % 100 == 0;
      add(is_b ? "B" : "A", is_b ? keys_ : ++keys_, now_ns_ += seconds * ns_per_s / events);
      if (i % 2000 == 0 || i == events) flush();
    }
  }
  void add(std::string_view type, std::int64_t key, std::int64_t time_ns) {
    data::TypeBuilder& to = builder_.type(type);
    if (auto* column = to.field("k")) column->integer(to.row(), key);
    builder_.end_event(to, {time_ns});
  }
  void flush() {
    engine_->feed(builder_.finish());
    if (!restarts_) return;
    const std::string saved = engine_->save();
    engine_ = std::make_unique<Engine>(compiled_.plan, options_, record);
    ASSERT_TRUE(engine_->load(saved));
  }
  [[nodiscard]] StreamStatistics stream() const { return engine_->statistics().streams.front(); }
  [[nodiscard]] std::int64_t now_ns() const { return now_ns_; }

  testing::Record record;

 private:
  Compilation compiled_;
  EngineOptions options_;
  bool restarts_;
  std::unique_ptr<Engine> engine_ = std::make_unique<Engine>(compiled_.plan, options_, record);
  data::EpochBuilder builder_{compiled_.plan->projection};
  std::int64_t keys_ = 0, now_ns_ = 0;
};

TEST(Burst, leaves_no_large_tables_and_changes_no_result) {
  for (const std::string program :
       {"stream S = A as a -> B as b .partition_by(k) .within(1m) .emit(k: a.k)",
        "stream S = A as a -> B where k == a.k as b .within(1m) .emit(k: a.k)",
        "stream S = A as a -> NOT B .partition_by(k) .within(1m) .watermark(out_of_order: 5s) .where(a.k % 50 == 0) "
        ".emit(k: a.k)",
        "stream S = A .partition_by(k) .window(1m) .aggregate(n: count()) .where(k % 50 == 0) .emit(k: k)",
        "stream S = A .partition_by(k) .window(session: 1m) .where(k % 50 == 0) .emit(k: k)",
        "stream S = A .watermark(out_of_order: 5s) .partition_by(k) .window(1m) .aggregate(n: count()) .where(k % 50 "
        "== 0) .emit(k: k)",
        "stream S = join(A, B) .on(A.k == B.k) .window(1m) .emit(k: A.k)",
        "stream S = A .distinct(k, within: 1m) .where(k % 50 == 0) .emit(k: k)"}) {
    Traffic restarted(program, {}, true);  // never sees a peak, and so keeps its tables
    for (const auto& [events, seconds] : {std::pair(4000, 300), std::pair(60'000, 30), std::pair(20'000, 1500)})
      restarted.feed(events, seconds);
    for (const EngineOptions& options :
         {EngineOptions(), EngineOptions{.workers = 2}, EngineOptions{.partitions = 2}}) {
      SCOPED_TRACE(fmt::format("{} with {} threads and {} tasks", program, options.workers, options.partitions));
      Traffic traffic(program, options), steady(program, options);
      steady.feed(24'000, 1800);
      traffic.feed(4000, 300);
      traffic.feed(60'000, 30);
      ASSERT_GT(traffic.stream().state.bytes, 2 * steady.stream().state.bytes);
      traffic.feed(20'000, 1500);
      EXPECT_LT(traffic.stream().state.bytes, 2 * steady.stream().state.bytes);
      EXPECT_TRUE(traffic.record.in_order == restarted.record.in_order);
    }
  }
}

TEST(IdleThrottleKeys, expire_behind_one_that_has_a_count_to_report) {
  Traffic traffic("stream S = A .throttle(1m, per: k) .where(k < 0) .emit(more: _suppressed)", {});
  traffic.add("A", -1, 0);
  traffic.add("A", -1, 0);
  traffic.feed(250'000, 2500);
  EXPECT_LE(traffic.stream().state.keys, 100'001U);
  EXPECT_EQ(traffic.stream().counters[static_cast<std::size_t>(catalog::Counter::forgotten_key)], 0U);
  traffic.add("A", -1, traffic.now_ns());
  traffic.flush();
  EXPECT_TRUE(traffic.record.in_order.ends_with("{more: 1}\n")) << traffic.record.in_order;
}

}  // namespace
}  // namespace varpulis::engine
