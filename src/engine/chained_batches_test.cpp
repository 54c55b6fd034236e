// Chained operators give the same results in batches as one event and one deadline at a time.
#include <gtest/gtest.h>

#include "engine/testing/program_run.h"
#include "engine/testing/random_programs.h"
#include "engine/testing/transcript.h"

namespace varpulis::engine::random_programs {
namespace {

struct ChainedWay {
  std::uint32_t epoch_size = 1;
  EngineOptions options = {};
  bool restarts = false;  // after every epoch
};

std::vector<std::string> run_chained(const std::shared_ptr<const plan::Plan>& plan, const std::vector<Event>& input,
                                     const ChainedWay& way) {
  Transcript transcript;
  auto running = std::make_unique<Engine>(plan, way.options, transcript);
  data::EpochBuilder builder(running->projection());
  for (const Event& event : input) {
    add_event(builder, event);
    if (builder.positions() < way.epoch_size) continue;
    running->feed(builder.finish());
    if (!way.restarts) continue;
    const std::string snapshot = running->save();
    running = std::make_unique<Engine>(plan, way.options, transcript);
    EXPECT_TRUE(running->load(snapshot));
  }
  if (builder.positions() > 0) running->feed(builder.finish());
  running->finish();
  transcript.add_counters(running->statistics());
  return transcript.lines;
}

TEST(ChainedBatches, match_stepping_on_random_programs) {
  const std::vector<ChainedWay> ways = {{.epoch_size = 3},
                                        {.epoch_size = 1000},
                                        {.epoch_size = 40, .restarts = true},
                                        {.epoch_size = 64, .options = {.workers = 3}}};
  std::size_t compared = 0;
  for (std::uint32_t seed = 466; seed < 966; ++seed) {
    Generator generator(seed);
    const std::string text = seed % 3 == 0 ? generator.program() : generator.merging_program();
    const auto compiled = compile("main.vpl", text, testing::every_extension(), {}).plan;
    if (compiled == nullptr || !std::ranges::all_of(compiled->components, &plan::Component::stepped)) continue;
    ++compared;
    const std::vector<Event> input = generator.events();
    const std::vector<std::string> expected = run_chained(compiled, input, {.options = {.step_everything = true}});
    for (const ChainedWay& way : ways) {
      EXPECT_EQ(first_difference(run_chained(compiled, input, way), expected), "")
          << "seed " << seed << ", epochs of " << way.epoch_size << "\n"
          << text;
    }
  }
  EXPECT_GT(compared, 100U);
}

}  // namespace
}  // namespace varpulis::engine::random_programs
