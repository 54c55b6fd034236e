// State that spans many blocks: it is streamed, restored, and keeps the bytes of unchanged keys.
#include <unordered_set>

#include "engine/testing/program_run.h"
#include "state/byte_sink.h"
#include "state/saved_state.h"

namespace varpulis::engine {
namespace {

class LargeState : public ::testing::TestWithParam<const char*> {
 protected:
  static constexpr std::int64_t keys = 4000;

  /// One event for every `step`-th key, in scattered order.
  void feed(std::initializer_list<Engine*> engines, std::string_view type, std::int64_t step) {
    for (std::int64_t i = 0; i < keys; i += step) {
      data::TypeBuilder& to = builder_.type(type);
      const std::int64_t key = i * (type == "A" ? 1 : 7919) % keys;
      if (auto* column = to.field("k")) column->integer(to.row(), key);
      if (auto* column = to.field("v")) column->integer(to.row(), ++events_);
      builder_.end_event(to, {++events_ * ns_per_ms});
    }
    const data::Epoch epoch = builder_.finish();
    for (Engine* engine : engines) engine->feed(epoch);
  }

  void SetUp() override {
    feed({&engine_}, "A", 1);
    feed({&engine_}, "B", 1);
  }

  Compilation compiled_ = compile("main.vpl", GetParam(), testing::every_extension(), {});
  testing::Record outputs_;
  Engine engine_{compiled_.plan, {}, outputs_};
  data::EpochBuilder builder_{engine_.projection()};
  std::int64_t events_ = 0;
};

TEST_P(LargeState, is_restored_from_bounded_blocks) {
  std::string bytes;
  state::SavedStateWriter to([&bytes](std::string_view block) {
    EXPECT_LE(block.size(), state::block_bytes_max);
    bytes += block;
  });
  engine_.save(to);
  to.finish();
  ASSERT_GT(bytes.size(), 2 * state::block_bytes_max);
  testing::Record outputs;
  Engine restored(compiled_.plan, {}, outputs);
  ASSERT_TRUE(restored.load(bytes).ok());
  EXPECT_TRUE(restored.save() == bytes);
  feed({&engine_, &restored}, "C", 1);
  engine_.finish();
  restored.finish();
  EXPECT_EQ(std::ranges::count(outputs.in_order, '\n'), keys);
  EXPECT_TRUE(outputs.in_order == outputs_.in_order);
}

TEST_P(LargeState, keeps_the_bytes_of_unchanged_keys) {
  constexpr std::size_t piece = 32;
  const std::string before = engine_.save();
  feed({&engine_}, "C", 200);
  feed({&engine_}, "A", 201);
  const std::string after = engine_.save();
  std::unordered_set<std::string_view> changed;
  for (std::size_t at = 0; at + piece <= after.size(); at += piece) changed.emplace(after.data() + at, piece);
  for (std::size_t at = 0; at + piece <= before.size(); ++at) changed.erase({before.data() + at, piece});
  EXPECT_FALSE(changed.empty());
  EXPECT_LT(changed.size() * piece, after.size() / 20);
}

INSTANTIATE_TEST_SUITE_P(
    Programs, LargeState,
    ::testing::Values(
        "stream S = A .partition_by(k) .window(1h) .aggregate(n: count(), s: sum(v)) .emit(n: n, s: s)",
        "stream S = A .partition_by(k) .window(session: 1h) .aggregate(m: avg(v)) .emit(m: m)",
        "stream S = A as a -> C where k == a.k as c .within(1h) .emit(v: a.v)",
        "stream S = A as a -> B as b -> C as c .partition_by(k) .stnm() .emit(v: a.v, w: b.v)",
        "stream S = A as a -> B as b -> C as c .partition_by(k) .within(1h) .stam() .emit(v: a.v, w: b.v)",
        "stream S = A as a -> all B as b -> C as c .partition_by(k) .within(1h) .emit(v: a.v, w: b.v)"));

}  // namespace
}  // namespace varpulis::engine
