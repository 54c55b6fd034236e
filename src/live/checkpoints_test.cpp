#include "live/checkpoints.h"

#include <filesystem>

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "os/text_file.h"
#include "state/saved_state.h"

namespace varpulis::live {
namespace {


/// The state of an engine that has one blob.
std::string state_of(std::string_view bytes) {
  std::string text;
  state::SavedStateWriter to([&](std::string_view more) { text += more; });
  to.add({.stream = "S", .part = "it", .key = {}, .fingerprint = {}}, bytes);
  to.finish();
  return text;
}

std::string kept_in(const Checkpoint& checkpoint) {
  const Result<state::SavedState> saved = state::SavedState::open(checkpoint.engine);
  return saved && saved->find("S", "it") != nullptr ? std::string(saved->find("S", "it")->bytes) : "nothing";
}

TEST(Checkpoints, gives_back_the_newest_and_keeps_three) {
  const TestFolder folder;
  CheckpointFolder checkpoints(folder / "state", "test");
  std::vector<std::string> damaged;
  EXPECT_FALSE(checkpoints.latest(damaged)->has_value());
  for (const char* const snapshot : {"one", "two", "three", "four", "five"})
    ASSERT_TRUE(checkpoints.save({.inputs = {}, .engine = state_of(snapshot)}).ok());
  EXPECT_EQ(kept_in(**checkpoints.latest(damaged)), "five");
  EXPECT_TRUE(damaged.empty());
  std::size_t files = 0;
  for ([[maybe_unused]] const auto& entry : std::filesystem::directory_iterator(folder / "state/test")) ++files;
  EXPECT_EQ(files, CheckpointFolder::kept);
  CheckpointFolder again(folder / "state", "test");
  ASSERT_TRUE(again.save({.inputs = {{.front = "T {", .events = 3, .bytes = 9}}, .engine = state_of("six")}).ok());
  const Checkpoint last = (*again.latest(damaged)).value();
  EXPECT_EQ(kept_in(last), "six");
  ASSERT_EQ(last.inputs.size(), 1U);
  EXPECT_EQ(last.inputs[0].front, "T {");
  EXPECT_EQ(last.inputs[0].events, 3U);
  EXPECT_EQ(last.inputs[0].bytes, 9U);
}

TEST(Checkpoints, passes_over_damaged_ones_and_names_them) {
  const TestFolder folder;
  CheckpointFolder checkpoints(folder / "state", "test");
  ASSERT_TRUE(checkpoints.save({.inputs = {}, .engine = state_of("good")}).ok());
  ASSERT_TRUE(checkpoints.save({.inputs = {}, .engine = state_of("bad")}).ok());
  const std::string path = folder / "state/test/checkpoint-2";
  std::string text = *os::read_file(path);
  text.back() = 'x';
  ASSERT_TRUE(os::write_file(path, text).ok());
  std::vector<std::string> damaged;
  EXPECT_EQ(kept_in(**checkpoints.latest(damaged)), "good");
  EXPECT_EQ(damaged, std::vector<std::string>{path});
  ASSERT_TRUE(os::write_file(path, "varpulis checkpoint 6\nrest").ok());
  EXPECT_NE(checkpoints.latest(damaged).error().message().find("written by a newer release"), std::string::npos);
}

}  // namespace
}  // namespace varpulis::live
