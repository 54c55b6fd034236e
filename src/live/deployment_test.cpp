#include "live/deployment.h"

#include <gtest/gtest.h>

#include "engine/compile.h"
#include "engine/testing/every_extension.h"
#include "input/reader.h"
#include "live/engine_snapshot.h"
#include "live/testing/clock.h"
#include "live/testing/written.h"

namespace varpulis::live {
namespace {

using Step = Deployment::Step;
using testing::Saved;
using testing::TestClock;
using testing::Written;

constexpr std::string_view program =
    "stream Sums = T .window(3s) .aggregate(n: count(), sum: sum(v)) .emit(n: n, sum: sum)\n"
    "stream Pairs = T as a -> T where v == a.v + 2 as b .emit(a: a.v, b: b.v)";

std::shared_ptr<const plan::Plan> plan_of(std::string_view text) {
  engine::Compilation compilation = engine::compile("main.vpl", std::string(text), engine::testing::every_extension(), {});
  EXPECT_NE(compilation.plan, nullptr);
  return compilation.plan;
}

/// One event a second with v = 0, 1, ... 6, 0, ...
std::string events(int count) {
  std::string text;
  for (int i = 0; i < count; ++i) text += fmt::format("@{}s T {{ v: {} }}\n", i, i % 7);
  return text;
}

/// What the program has to do with the world, all of which outlives it.
struct World {
  TestClock clock;
  Saved checkpoints;
  Written outputs;

  std::unique_ptr<Deployment> deploy(const std::shared_ptr<const plan::Plan>& plan, Deployment::Options options = {}) {
    options.epoch_size = engine::EpochSize::fixed(2);
    options.checkpoint_interval = 2;
    return std::make_unique<Deployment>(std::make_unique<engine::Engine>(plan, engine::EngineOptions{}, outputs),
                                        Surroundings{.clock = &clock, .outlets = &outputs, .checkpoints = &checkpoints}, std::move(options));
  }
  /// So many steps at most, then the end of the input if it is reached. False: killed before.
  bool run(const std::shared_ptr<const plan::Plan>& plan, const std::string& input, int steps) {
    const std::unique_ptr<codec::EventReader> reader =
        codec::open_reader({.path = {}, .text = input, .format = &codec::evt_format()}).value();
    const std::unique_ptr<Deployment> deployment = deploy(plan);
    EXPECT_TRUE(*deployment->resume(*reader));
    for (;; --steps) {
      if (steps == 0) return false;
      clock.pass(1);
      const Result<Step> step = deployment->step(*reader);
      EXPECT_TRUE(step.ok()) << step.error().message();
      if (*step == Step::input_ended) break;
    }
    EXPECT_TRUE(deployment->end(*reader, true).ok());
    if (steps == 1) return false;
    EXPECT_TRUE(*deployment->close());
    return steps != 2;
  }
};

TEST(Deployment, gives_the_same_file_wherever_it_is_killed) {
  const std::shared_ptr<const plan::Plan> plan = plan_of(program);
  const std::string input = events(40);
  World undisturbed;
  ASSERT_TRUE(undisturbed.run(plan, input, 1000));
  EXPECT_NE(undisturbed.outputs.file.find("Sums"), std::string::npos);
  EXPECT_NE(undisturbed.outputs.file.find("Pairs"), std::string::npos);
  for (int steps = 1; steps <= 22; ++steps) {
    World world;
    world.outputs.file = "of somebody else\n";
    int runs = 1;
    for (; !world.run(plan, input, runs == 1 ? steps : steps % 7 + 4); ++runs) world.outputs.kill();
    EXPECT_GT(runs, 1);
    EXPECT_EQ(world.outputs.file, "of somebody else\n" + undisturbed.outputs.file) << steps;
  }
}

TEST(Deployment, goes_on_when_the_input_has_grown_and_leaves_what_the_end_had_closed) {
  const std::shared_ptr<const plan::Plan> plan = plan_of("stream All = T .window(1h) .aggregate(n: count()) .emit(n: n)");
  World world;
  ASSERT_TRUE(world.run(plan, events(4), 1000));
  EXPECT_EQ(world.outputs.file, "All {n: 4}\n");
  world.outputs.kill();
  ASSERT_TRUE(world.run(plan, events(4), 1000));
  EXPECT_EQ(world.outputs.file, "All {n: 4}\n");  // the same end
  world.outputs.kill();
  ASSERT_TRUE(world.run(plan, events(5), 1000));
  EXPECT_EQ(world.outputs.file, "All {n: 4}\nAll {n: 5}\n");
}

TEST(Deployment, continues_during_a_checkpoint_and_repeats_one_whose_snapshot_fails) {
  World world;
  std::unique_ptr<Deployment> deployment;
  std::packaged_task<Result<void>()> writing;
  Result<void> memory;
  std::string expected;
  bool can_fork = false;
  Deployment::Options options;
  options.writer = [&](std::function<Result<void>()> work) {
    expected = deployment->engine().save();
    writing = std::packaged_task<Result<void>()>(std::move(work));
    return writing.get_future();
  };
  options.take_snapshot = [&] {
    const auto taken = EngineSnapshot::take(
        deployment->engine(),
        {.check_memory = [&](std::uint64_t) { return memory; }, .on_end = [](const Result<void>&) {}});
    can_fork = taken.ok();
    EXPECT_TRUE(can_fork || taken.error().code() == ErrorCode::unsupported);
    return taken ? *taken : nullptr;
  };
  deployment = world.deploy(plan_of(program), options);
  const auto reader = codec::open_reader({.path = {}, .text = events(40), .format = &codec::evt_format()}).value();
  ASSERT_TRUE(*deployment->resume(*reader));
  const auto saves_after_some_steps = [&] {
    for (int i = 0; i < 3; ++i) {
      world.clock.pass(2);
      EXPECT_EQ(deployment->step(*reader).value(), Step::went_on);
    }
    EXPECT_NE(deployment->engine().save(), expected);
    const std::size_t before = world.checkpoints.all.size();
    writing();
    if (world.checkpoints.all.size() == before) return false;
    EXPECT_EQ(world.checkpoints.all.back().engine, expected);
    return true;
  };
  EXPECT_TRUE(saves_after_some_steps());
  memory = Error(ErrorCode::unavailable, "no memory");
  EXPECT_EQ(saves_after_some_steps(), !can_fork);
  EXPECT_TRUE(saves_after_some_steps());
  EXPECT_EQ(saves_after_some_steps(), !can_fork);
}

TEST(Deployment, says_so_where_it_cannot_save_yet) {
  World world;
  const std::unique_ptr<codec::EventReader> reader =
      codec::open_reader({.path = {}, .text = events(4), .format = &codec::evt_format()}).value();
  const std::unique_ptr<Deployment> deployment = world.deploy(plan_of(program));
  ASSERT_TRUE(*deployment->resume(*reader));
  ASSERT_TRUE(deployment->step(*reader).ok());
  const std::size_t before = world.checkpoints.all.size();
  world.outputs.is_read = false;
  EXPECT_FALSE(*deployment->save(*reader));
  EXPECT_EQ(world.checkpoints.all.size(), before);
  world.outputs.is_read = true;
  // The second time the state may be that of another version.
  for (std::size_t saved = 1; saved <= 2; ++saved) {
    EXPECT_TRUE(*deployment->save(*reader));
    EXPECT_EQ(world.checkpoints.all.size(), before + saved);
  }
}

TEST(Deployment, keeps_what_came_of_events_that_do_not_come_again) {
  const std::shared_ptr<const plan::Plan> plan = plan_of("stream S = T .emit(v: v)");
  World world;
  EXPECT_FALSE(world.run(plan, events(8), 3));
  EXPECT_EQ(world.outputs.file, "S {v: 0}\nS {v: 1}\nS {v: 2}\nS {v: 3}\n");  // as far as it was written out
  world.outputs.kill();
  ASSERT_TRUE(world.run(plan, "@9s T { v: 9 }\n", 1000));
  EXPECT_EQ(world.outputs.file, "S {v: 0}\nS {v: 1}\nS {v: 2}\nS {v: 3}\nS {v: 9}\n");
}

TEST(Deployment, takes_nothing_back_for_a_pipe_of_which_little_is_known) {
  const std::shared_ptr<const plan::Plan> plan = plan_of("stream S = T .emit(v: v)");
  World world;
  for (int run = 0; run < 2; ++run) {
    const std::unique_ptr<codec::EventReader> reader =
        codec::open_reader({.path = {}, .text = events(2), .format = &codec::evt_format()}).value();
    const std::unique_ptr<Deployment> deployment = world.deploy(plan, {.answers_at_once = true, .is_live = true});
    ASSERT_TRUE(*deployment->resume(*reader));
    EXPECT_EQ(*deployment->step(*reader), Step::went_on);
    world.outputs.kill();
  }
  EXPECT_EQ(world.outputs.file, "S {v: 0}\nS {v: 1}\nS {v: 0}\nS {v: 1}\n");
}

TEST(Deployment, ends_with_a_write_that_fails_and_saves_nothing_after_it) {
  const std::shared_ptr<const plan::Plan> plan = plan_of(program);
  World world;
  world.outputs.bytes_max = 100;
  const std::unique_ptr<codec::EventReader> reader =
      codec::open_reader({.path = {}, .text = events(1000), .format = &codec::evt_format()}).value();
  const std::unique_ptr<Deployment> deployment = world.deploy(plan);
  ASSERT_TRUE(*deployment->resume(*reader));
  std::size_t saved = 0;
  for (;;) {
    world.clock.pass(1);
    saved = world.checkpoints.all.size();
    const Result<Step> step = deployment->step(*reader);
    if (step) continue;
    EXPECT_EQ(step.error().message(), "the disk is full");
    break;
  }
  EXPECT_GT(saved, 1U);
  EXPECT_EQ(world.checkpoints.all.size(), saved);
  EXPECT_LE(std::stoul(world.checkpoints.all.back().outputs.at(0).text), 100U);
}

TEST(Deployment, does_not_count_what_nobody_reads) {
  const std::shared_ptr<const plan::Plan> plan = plan_of(program);
  World world;
  world.outputs.is_read = false;
  const std::unique_ptr<codec::EventReader> reader =
      codec::open_reader({.path = {}, .text = events(10), .format = &codec::evt_format()}).value();
  const std::unique_ptr<Deployment> deployment = world.deploy(plan);
  ASSERT_TRUE(*deployment->resume(*reader));
  EXPECT_EQ(*deployment->step(*reader), Step::unread);
  ASSERT_TRUE(deployment->end(*reader, false).ok());
  EXPECT_FALSE(*deployment->close());
  EXPECT_EQ(world.checkpoints.all.size(), 1U);  // that from before the first output
}

TEST(Deployment, an_event_whose_time_has_not_come_is_for_the_next_run) {
  const std::shared_ptr<const plan::Plan> plan = plan_of("stream S = T .emit(v: v)");
  World world;
  world.clock.stopped_at = 2 * ns_per_s;
  for (const std::string_view expected : {"S {v: 0}\nS {v: 1}\nS {v: 2}\n", "S {v: 0}\nS {v: 1}\nS {v: 2}\nS {v: 3}\n"}) {
    const std::unique_ptr<codec::EventReader> reader =
        codec::open_reader({.path = {}, .text = events(4), .format = &codec::evt_format()}).value();
    const std::unique_ptr<Deployment> deployment = world.deploy(plan, {.is_paced = true});
    ASSERT_TRUE(*deployment->resume(*reader));
    Step step = Step::went_on;
    while (step == Step::went_on) step = *deployment->step(*reader);
    ASSERT_TRUE(deployment->end(*reader, step == Step::input_ended).ok());
    ASSERT_TRUE(*deployment->close());
    EXPECT_EQ(world.outputs.file, expected);
    world.outputs.kill();
    world.clock.stopped_at = INT64_MAX;
  }
}

TEST(Deployment, feeds_several_engines_from_one_decoding) {
  Written first, second;
  Deployment::Engines engines;
  engines.push_back(std::make_unique<engine::Engine>(plan_of("stream S = T .emit(v: v)"), engine::EngineOptions{}, first));
  engines.push_back(std::make_unique<engine::Engine>(plan_of("stream S = U .emit(w: w)"), engine::EngineOptions{}, second));
  Deployment deployment(std::move(engines), {}, {});
  const std::unique_ptr<codec::EventReader> reader =
      codec::open_reader({.path = {}, .text = "T { v: 1, w: 2 }\nU { v: 3, w: 4 }\n", .format = &codec::evt_format()})
          .value();
  while (*deployment.step(*reader) != Step::input_ended) {}
  deployment.finish();
  ASSERT_TRUE(first.pass_on(true).ok() && second.pass_on(true).ok());
  EXPECT_EQ(first.file, "S {v: 1}\n");
  EXPECT_EQ(second.file, "S {w: 4}\n");
}

}  // namespace
}  // namespace varpulis::live
