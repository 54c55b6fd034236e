// Chains with many or long keys, and their recorded matches, compared with the general matcher.
#include <random>

#include "catalog/match_record.h"
#include "engine/testing/program_run.h"

namespace varpulis::engine {
namespace {

class SequenceRecords final : public testing::Record {
 public:
  void match(const catalog::MatchRecord& record) override {
    in_order +=
        fmt::format("match {} {} {} {}\n", record.id, record.root, record.time.ns, data::display(record.partition));
    for (const catalog::MatchRecord::Event& event : record.events) {
      in_order += fmt::format("  {} {} {} {}\n", event.step, event.position, event.time.ns,
                              data::display(data::Value::map(*event.fields)));
    }
  }
};

/// Keys have 14 to 17 characters: inline, packed and allocated.
void add_card_event(data::EpochBuilder& builder, std::string_view type, std::size_t key, std::size_t second) {
  data::TypeBuilder& to = builder.type(type);
  if (auto* column = to.field("card")) column->text(to.row(), fmt::format("c{:0{}}", key, 13 + key % 4));
  if (auto* column = to.field("n")) column->integer(to.row(), static_cast<std::int64_t>(key + second));
  builder.end_event(to, {static_cast<std::int64_t>(second) * ns_per_s});
}

/// Restarts after each epoch, with the next of `fast_paths`.
std::string sequence_records(const std::string& program, const std::vector<bool>& fast_paths) {
  std::vector<std::shared_ptr<const plan::Plan>> ways;
  ways.reserve(fast_paths.size());
  for (const bool fast : fast_paths)
    ways.push_back(
        compile("main.vpl", program, testing::every_extension(), {.records_matches = true, .fast_paths = fast}).plan);
  SequenceRecords records;
  data::EpochBuilder builder(ways.front()->projection);
  std::mt19937 random(7);  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  std::string snapshot;
  for (std::size_t epoch = 0, second = 0; epoch < 24; ++epoch) {
    Engine running(ways[epoch % ways.size()], EngineOptions(), records);
    EXPECT_TRUE(epoch == 0 || running.load(snapshot).ok());
    for (std::size_t i = 0; i <= epoch; ++i) {
      const std::string type(1, "ABC"[random() % 3]);
      add_card_event(builder, type, random() % 8, ++second);
    }
    running.feed(builder.finish());
    snapshot = running.save();
  }
  return records.in_order;
}

TEST(LargeSequences, record_the_same_matches_as_the_general_matcher) {
  for (const char* program : {
           "stream S = A as a -> B as b .partition_by(card) .within(40s) .emit(n: a.n + b.n)",
           "stream S = A -> B -> C as c .partition_by(card) .emit(n: c.n, id: match_id)",
           "stream S = A as a -> B as b .emit(n: a.n)",
           "stream T = A .where(n > 9)\nstream S = T as a -> B where card == a.card as b .emit(n: b.n)",
       }) {
    const std::string expected = sequence_records(program, {false});
    EXPECT_NE(expected.find("match "), std::string::npos) << program;
    EXPECT_EQ(sequence_records(program, {true}), expected) << program;
    EXPECT_EQ(sequence_records(program, {true, false}), expected) << program;
  }
}

TEST(LargeSequences, are_compact_and_complete_after_a_restart) {
  constexpr std::size_t keys = 40'000;
  const Compilation compiled =
      compile("main.vpl", "stream S = A as a -> B as b .partition_by(card) .within(30d) .emit(n: a.n)",
              testing::every_extension(), {.records_matches = true});
  testing::Record record;
  Engine before(compiled.plan, EngineOptions(), record), after(compiled.plan, EngineOptions(), record);
  data::EpochBuilder builder(before.projection());
  const auto feed = [&](Engine& to, std::string_view type, std::size_t first_key) {
    for (std::size_t key = first_key; key < keys; ++key) {
      add_card_event(builder, type, key, 1);
      if (key % 1000 == 999) to.feed(builder.finish());
    }
  };
  feed(before, "A", 0);
  ASSERT_TRUE(after.load(before.save()).ok());
  const auto usage = after.statistics().streams.front().state;
  EXPECT_EQ(usage.keys, keys);
  EXPECT_GT(usage.bytes, 150 * keys);
  EXPECT_LT(usage.bytes, 300 * keys);
  // The first run stays open while the deadlines after it are compacted, and must still expire.
  feed(after, "B", 1);
  add_card_event(builder, "B", 0, 3'000'000);
  after.feed(builder.finish());
  EXPECT_EQ(after.statistics().streams.front().outputs, keys - 1);
  EXPECT_EQ(after.statistics().streams.front().state.rows, 0U);
}

}  // namespace
}  // namespace varpulis::engine
