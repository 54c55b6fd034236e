#include "live/checkpoint_draft.h"

#include <filesystem>
#include <random>

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "codec/forwarding_reader.h"
#include "engine/compile.h"
#include "engine/testing/every_extension.h"
#include "input/reader.h"
#include "live/deployment.h"
#include "live/testing/clock.h"
#include "live/testing/written.h"
#include "os/process.h"
#include "os/text_file.h"

namespace varpulis::live {
namespace {

class IncrementalCheckpoints : public ::testing::Test {
 public:
  std::string noise(std::size_t size) {
    std::string bytes(size, '\0');
    for (std::size_t at = 0; at < size; at += 4) bytes[at] = static_cast<char>('a' + random() % 26);
    return bytes;
  }
  Checkpoint staged(std::uint64_t backlog = 0) {
    content[random() % content.size()] = '!';
    Checkpoint checkpoint{.inputs = {{.front = "input", .events = ++saves}}, .engine = {}};
    const auto save_state = [this](state::SavedStateWriter& to) {
      to.add({.stream = "S", .part = "it", .key = {}, .fingerprint = {}}, content);
    };
    store.stage(checkpoint, save_state, backlog);
    return checkpoint;
  }
  /// Returns whether it is full.
  bool save(std::uint64_t backlog = 0) {
    EXPECT_TRUE(store.save(staged(backlog)).ok());
    EXPECT_TRUE(restored() == content);
    return store.is_newest_full();
  }
  /// Also checks that a copy has the same bytes and offsets.
  std::string restored() {
    damaged.clear();
    const Checkpoint found = store.latest(damaged).value().value();
    const CheckpointFolder::Stored stored = store.latest_stored().value().value();
    std::string copy;
    for (std::string block; !(block = stored.blocks().value()).empty();) copy += block;
    EXPECT_TRUE(copy == found.engine_bytes());
    EXPECT_EQ(stored.inputs.at(0).events, found.inputs.at(0).events);
    return std::string(state::SavedState::open(copy)->find("S", "it")->bytes);
  }
  [[nodiscard]] auto files() const { return std::ranges::distance(std::filesystem::directory_iterator(store.path())); }

  TestFolder folder;
  CheckpointFolder store{folder / "state", "test"};
  std::mt19937_64 random{1};  // NOLINT(bugprone-random-generator-seed): tests are reproducible
  std::string content = noise(1'200'000);
  std::uint64_t saves = 0;
  std::vector<std::string> damaged;
};

TEST_F(IncrementalCheckpoints, large_ones_are_read_without_a_copy_in_memory) {
  for (const bool is_full : {true, false}) {
    EXPECT_EQ(save(), is_full);
    EXPECT_TRUE(store.latest(damaged).value()->engine.empty());
  }
  EXPECT_EQ(files(), 2);
}

TEST_F(IncrementalCheckpoints, every_tenth_is_full_and_a_corrupt_base_has_a_fallback) {
  std::string tenth;
  for (int number = 1; number <= 16; ++number) {
    EXPECT_EQ(save(), number % 10 == 1) << number;
    if (number == 10) tenth = content;
  }
  EXPECT_EQ(store.numbers().value(), (std::vector<std::uint64_t>{1, 10, 11, 14, 15, 16}));
  EXPECT_LT(std::filesystem::file_size(store.path(16)), 1000U);
  EXPECT_EQ(store.newest_state_bytes(), std::filesystem::file_size(store.path(11)));
  ASSERT_TRUE(os::write_file(store.path(11), os::read_file(store.path(11))->replace(5000, 1, "?")).ok());
  EXPECT_TRUE(restored() == tenth);
  EXPECT_EQ(damaged.size(), 4U);
  EXPECT_TRUE(save());
  EXPECT_FALSE(save());
  std::filesystem::remove(store.path(17));
  EXPECT_EQ(read_full_checkpoint(store.path(18)).error().code(), ErrorCode::invalid_data);
  EXPECT_TRUE(save());
}

TEST_F(IncrementalCheckpoints, are_full_where_an_increment_does_not_pay) {
  EXPECT_TRUE(save());
  EXPECT_FALSE(save(1'000'000));
  EXPECT_TRUE(save(2'000'000));
  content += noise(500'000);
  EXPECT_TRUE(save());
  content += content + content;
  EXPECT_TRUE(save());
  content.resize(1'100'000);
  EXPECT_TRUE(save());
  content.resize(1'000'000);
  EXPECT_TRUE(save());
  EXPECT_EQ(files(), 3);
}

TEST_F(IncrementalCheckpoints, a_draft_counts_only_when_saved_and_may_outlive_its_base) {
  EXPECT_TRUE(save());
  staged();
  EXPECT_EQ(files(), 1);
  const Checkpoint late = staged();
  const std::string expected = content;
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(save(CheckpointStore::requires_full));
  ASSERT_TRUE(store.save(late).ok());
  EXPECT_TRUE(restored() == expected);
}

TEST_F(IncrementalCheckpoints, the_draft_of_a_killed_process_with_the_same_id_is_removed) {
  content.resize(100);
  save();
  ASSERT_TRUE(os::write_file(fmt::format("{}.{}-0.new", store.path(2), os::process_id()), "half").ok());
  for (int i = 0; i < 4; ++i) save();
  EXPECT_EQ(files(), 3);
}

TEST_F(IncrementalCheckpoints, saving_reports_an_error_of_staging) {
  ASSERT_TRUE(os::write_file(folder / "state", "not a directory").ok());
  const Checkpoint checkpoint = staged();
  std::filesystem::remove(folder / "state");
  EXPECT_EQ(store.save(checkpoint).error().code(), ErrorCode::io);
}

class ReleaseRecorder final : public codec::ForwardingReader {
 public:
  Result<void> forget_before(const std::vector<codec::InputPlace>& places) override {
    released.push_back(places.at(0).events);
    return {};
  }
  [[nodiscard]] bool needs_checkpoint() const override { return is_full; }
  std::vector<std::uint64_t> released;
  bool is_full = false;
};

TEST_F(IncrementalCheckpoints, only_full_ones_release_the_journal) {
  for (char& byte : content) byte = static_cast<char>('a' + random() % 26);
  std::string input;
  // The fifth event takes the state beyond 1 MB, and grows it too much for an increment.
  for (const std::size_t size : {200'000U, 200'000U, 200'000U, 240'000U, 250'000U})
    input += fmt::format("@0s T {{ v: \"{}\" }}\n", content.substr(input.size(), size));
  for (int i = 0; i < 20; ++i) input += "@1s T { v: \"x\" }\n";
  const auto events = codec::open_reader({.path = {}, .text = input, .format = &codec::evt_format()}).value();
  ReleaseRecorder reader;
  reader.forward_to(events.get());
  const auto plan = engine::compile("main.vpl", "stream S = T as a -> U .within(1h) .emit(v: a.v)",
                                    engine::testing::every_extension(), {})
                        .plan;
  testing::TestClock clock;
  testing::Written outputs;
  Deployment deployment(std::make_unique<engine::Engine>(plan, engine::EngineOptions{}, outputs),
                        {.clock = &clock, .checkpoints = &store},
                        {.epoch_size = engine::EpochSize::fixed(1), .checkpoint_interval = 0});
  ASSERT_TRUE(deployment.resume(reader).value());
  for (int event = 1; event <= 18; ++event) {
    reader.is_full = event == 18;
    ASSERT_TRUE(deployment.step(reader).ok());
  }
  EXPECT_EQ(reader.released, (std::vector<std::uint64_t>{1, 2, 3, 4, 14, 17}));

  // A corrupt base must not lead back to the state that a restore has replaced.
  reader.is_full = false;
  const std::string snapshot = deployment.engine().save();
  ASSERT_TRUE(
      deployment.restore(std::make_unique<engine::Engine>(plan, engine::EngineOptions{}, outputs), snapshot).ok());
  for (const bool is_full : {true, true, false}) {
    ASSERT_TRUE(deployment.step(reader).ok());
    EXPECT_EQ(store.is_newest_full(), is_full);
  }
}

}  // namespace
}  // namespace varpulis::live
