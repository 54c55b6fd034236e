#include "live/intake.h"

#include "formats/register.h"

#include <gtest/gtest.h>

#include <numeric>

#include "engine/compile.h"
#include "functions/register.h"
#include "journal/shared_journal.h"
#include "journal/testing/memory_disk.h"
#include "live/deployment.h"
#include "live/input_declarations.h"
#include "live/message_batch.h"
#include "live/testing/clock.h"
#include "live/testing/written.h"
#include "ops/register.h"

namespace varpulis::live {
namespace {

using journal::testing::MemoryDisk;
using journal::testing::Random;
using Step = Deployment::Step;
using testing::Saved;
using testing::TestClock;
using testing::Written;

constexpr std::int64_t date = 1'700'000'000 * ns_per_s;

/// The other side: it keeps each message until it is confirmed, and then forgets it.
struct Broker {
  struct Message {
    std::string topic, payload;
    std::int64_t time = catalog::SourceMessage::no_time;
    std::string members = {};
  };
  std::vector<Message> messages;
  std::size_t confirmed = 0;
  std::size_t given = 0;  // to the source that is open now
  catalog::SourcePort* port = nullptr;
  bool is_paused = false;

  /// Hands over so many messages at most.
  void give(std::size_t count) {
    if (port == nullptr) return;
    std::vector<catalog::SourceMessage> batch;
    for (; count > 0 && given < messages.size(); --count, ++given) {
      const Message& next = messages[given];
      batch.push_back({.payload = next.payload, .topic = next.topic, .time = next.time, .members = next.members});
    }
    if (!batch.empty() && !port->take(batch, {})) is_paused = true;
    if (given == messages.size()) std::exchange(port, nullptr)->end({});
  }
};
Broker* broker = nullptr;

class BrokerSource final : public catalog::Source {
 public:
  ~BrokerSource() override { broker->port = nullptr; }
  Result<void> start(const std::vector<catalog::SourcePlace>&, catalog::SourcePort& port) override {
    broker->port = &port;
    broker->given = first_ = broker->confirmed;
    return {};
  }
  void resume() override { broker->is_paused = false; }
  void confirm(std::uint64_t number) override { broker->confirmed = first_ + number; }

 private:
  std::size_t first_ = 0;
};

constexpr catalog::SourceSupport support = {
    .open = [](const std::vector<catalog::ConnectorSettings>&, const catalog::SourceHost&) -> Result<std::unique_ptr<catalog::Source>> {
      return std::unique_ptr<catalog::Source>(std::make_unique<BrokerSource>());
    },
    .matches = [](const catalog::ConnectorSettings& subscription, std::string_view topic) {
      const data::Value* const wanted = subscription.find("topic");
      return wanted == nullptr || topic.starts_with(wanted->as_text());
    },
};

const catalog::Catalog& extensions() {
  static const catalog::Catalog catalog = [] {
    catalog::Catalog everything;
    formats::register_formats(everything);
    ops::register_operators(everything);
    functions::register_functions(everything);
    functions::register_aggregates(everything);
    everything.add(catalog::ConnectorDescriptor{.name = "feed",
                                                .parameters = {{.name = "topic", .kind = catalog::ParameterKind::text}},
                                                .summary = "Messages of a test.",
                                                .example = "connector Feed = feed()",
                                                .sources = &support});
    return everything;
  }();
  return catalog;
}

std::shared_ptr<const plan::Plan> plan_of(std::string_view text) {
  engine::Compilation compilation = engine::compile("main.vpl", std::string(text), extensions(), {.purpose = sema::Purpose::run});
  EXPECT_NE(compilation.plan, nullptr);
  return compilation.plan;
}

/// What outlives the process.
struct World {
  TestClock clock;
  Saved checkpoints;
  Written outputs;
  MemoryDisk disk{1};
  Broker broker;

  World() {
    live::broker = &broker;
    clock.date_at_start = date;
  }

  /// So many steps at most. False: killed before the end.
  bool run(const std::shared_ptr<const plan::Plan>& plan, int steps, Random& random) {
    const std::unique_ptr<journal::Journal> journal = journal::Journal::open(disk, "state", {.segment_bytes = 4096}).value();
    const std::unique_ptr<journal::ProgramJournal> entries = journal::SharedJournal(*journal).take(1);
    Intake::Options options{.journal = entries.get()};
    use_declarations(options.input, *plan);
    const std::unique_ptr<Intake> intake = Intake::open(*plan, extensions(), clock, std::move(options)).value();
    Deployment deployment(std::make_unique<engine::Engine>(plan, engine::EngineOptions{}, outputs),
                          {.clock = &clock, .outlets = &outputs, .checkpoints = &checkpoints},
                          {.epoch_size = engine::EpochSize::fixed(3), .answers_at_once = true, .is_live = true, .checkpoint_interval = 5});
    EXPECT_TRUE(*deployment.resume(*intake));
    for (;; --steps) {
      if (steps == 0) return false;
      clock.pass(1);
      broker.give(random.below(9));
      const Result<Step> step = deployment.step(*intake);
      EXPECT_TRUE(step.ok()) << step.error().message();
      if (!step) return true;
      if (*step == Step::input_ended) break;
    }
    EXPECT_TRUE(deployment.end(*intake, true).ok());
    EXPECT_TRUE(*deployment.close());
    return true;
  }
};

/// Of every second one more is known.
Broker::Message reading(int i) {
  Broker::Message message{"plant/temp", fmt::format("{{\"timestamp\": {}, \"v\": {}}}", 1'700'000'000 + i, i % 7)};
  if (i % 2 == 0) return message;
  message.time = date + i;
  message.members = fmt::format("\"_key\": {}", i);
  return message;
}

TEST(Intake, loses_and_doubles_nothing_wherever_the_program_is_killed) {
  const std::shared_ptr<const plan::Plan> plan =
      plan_of("connector Bus = feed()\n"
              "stream Sums = T.from(Bus) .window(3s) .aggregate(n: count(), sum: sum(v)) .emit(n: n, sum: sum)\n"
              "stream Pairs = T as a -> T where v == a.v + 2 as b .emit(a: a.v, b: b.v)\n"
              "stream Keys = T .where(_key > 0) .emit(key: _key)");
  const auto fill = [](World& world) {
    for (int i = 0; i < 60; ++i) world.broker.messages.push_back(reading(i));
  };
  Random random(7);
  World undisturbed;
  fill(undisturbed);
  ASSERT_TRUE(undisturbed.run(plan, 1000, random));
  EXPECT_NE(undisturbed.outputs.file.find("Sums"), std::string::npos) << undisturbed.outputs.file;
  EXPECT_NE(undisturbed.outputs.file.find("Pairs"), std::string::npos) << undisturbed.outputs.file;
  EXPECT_EQ(undisturbed.broker.confirmed, 60U);
  for (int round = 0; round < 200; ++round) {
    World world;
    fill(world);
    int runs = 1;
    for (; !world.run(plan, static_cast<int>(random.below(12)) + 1, random); ++runs) {
      world.outputs.kill();
      if (random.one_in(2)) world.disk.lose_power();
      else world.disk.end_process();
    }
    ASSERT_EQ(world.outputs.file, undisturbed.outputs.file) << "round " << round << ", " << runs << " runs";
  }
}

/// The outputs of a program over these messages, all given at once.
std::string outputs_of(std::string_view program, std::vector<Broker::Message> messages) {
  const std::shared_ptr<const plan::Plan> plan = plan_of(program);
  World world;
  world.broker.messages = std::move(messages);
  Random random(1);
  EXPECT_TRUE(world.run(plan, 1000, random));
  return world.outputs.file;
}

TEST(Intake, gives_messages_without_a_time_that_of_their_arrival) {
  const std::string outputs = outputs_of("connector Bus = feed()\nstream S = T.from(Bus) .emit(v: value, t: timestamp)", {{"a", "1"}, {"a", "2"}});
  EXPECT_NE(outputs.find("2023-11-14T22:13:20"), std::string::npos) << outputs;
}

TEST(Intake, gives_what_the_other_side_says_of_messages) {
  const std::string outputs = outputs_of("connector Bus = feed()\nstream S = T.from(Bus) .emit(v: value, key: _key, topic: _topic, t: event_time())",
                                         {{"a", "1", date - 5 * ns_per_s, R"("_key": "k", "_partition": 3)"},
                                          {"a", R"([{"value": 2}, {"value": 3, "timestamp": "2023-11-14T22:13:21Z"}])", date - 4 * ns_per_s, R"("_key": 7)"}});
  EXPECT_EQ(outputs,
            "S {v: 1, key: \"k\", topic: \"a\", t: @2023-11-14T22:13:15Z}\n"
            "S {v: 2, key: 7, topic: \"a\", t: @2023-11-14T22:13:16Z}\n"
            "S {v: 3, key: 7, topic: \"a\", t: @2023-11-14T22:13:21Z}\n");
}

TEST(Intake, takes_no_message_for_later_than_it_came) {
  const std::string outputs = outputs_of("connector Bus = feed()\nstream S = T.from(Bus) .emit(t: event_time())", {{"a", "1", date + ns_per_hour, ""}});
  EXPECT_TRUE(outputs.starts_with("S {t: @2023-11-14T22:13:20")) << outputs;
}

TEST(Intake, tells_types_apart_by_name_then_topic_then_subscription) {
  constexpr std::string_view program =
      "connector Bus = feed()\n"
      "stream A = Temp.from(Bus, topic: \"plant\") .emit(v: value, topic: _topic)\n"
      "stream B = Level.from(Bus, topic: \"plant/1\") .emit(v: value)\n"
      "stream C = Alarm .emit(v: value)";
  const std::string outputs = outputs_of(program, {{"plant/2/x", "1"}, {"plant/1/x", "2"}, {"plant/1/Alarm", "3"}, {"plant/1/x", R"({"type": "Alarm", "value": 4})"}});
  EXPECT_EQ(outputs,
            "A {v: 1, topic: \"plant/2/x\"}\n"
            "A {v: 2, topic: \"plant/1/x\"}\n"
            "B {v: 2}\n"
            "C {v: 3}\n"
            "C {v: 4}\n");
}

TEST(Intake, reads_members_beside_data_and_bare_nan) {
  EXPECT_EQ(outputs_of("connector Bus = feed()\nstream S = T.from(Bus) .emit(v: v, site: site, topic: _topic)",
                       {{"a", R"({"event_type": "T", "v": 5, "data": {"v": NaN}, "site": "north"})"}}),
            "S {v: null, site: \"north\", topic: \"a\"}\n");
}

TEST(Intake, replays_the_journal_of_a_release_as_that_release_read_it) {
  const std::shared_ptr<const plan::Plan> plan =
      plan_of("connector Bus = feed()\nstream S = T.from(Bus) .emit(v: v, site: coalesce(site, 0))");
  World world;
  {
    const std::unique_ptr<journal::Journal> journal =
        journal::Journal::open(world.disk, "state", {.segment_bytes = 4096}).value();
    const std::unique_ptr<journal::ProgramJournal> entries = journal::SharedJournal(*journal).take(1);
    const catalog::SourceMessage messages[] = {
        {.payload = R"({"v": NaN})", .topic = {}},
        {.payload = R"({"event_type": "T", "site": 1, "data": {"v": 2}})", .topic = {}}};
    for (const bool is_of_release : {true, false}) {
      MessageBatch batch;
      batch.has_legacy_rules = is_of_release;
      batch.encode("Bus", date, {}, messages);
      ASSERT_TRUE(entries->append(batch.kind, batch.bytes).ok());
    }
    ASSERT_TRUE(entries->sync().ok());
  }
  Random random(1);
  ASSERT_TRUE(world.run(plan, 1000, random));
  EXPECT_EQ(world.outputs.file, "S {v: 2, site: 0}\nS {v: null, site: 0}\nS {v: 2, site: 1}\n");
}

TEST(Intake, takes_the_records_of_a_list_in_each_message) {
  EXPECT_EQ(
      outputs_of(
          "connector Bus = feed(records: \"batch.items[]\")\nstream S = T.from(Bus) .emit(v: v, from: _parent.sender)",
          {{"a", "{\"sender\": \"x\",\n\"batch\": {\"items\": [{\"v\": 1}, 5, {\"v\": inf}]}}"}, {"a", R"({"v": 3})"}}),
      "S {v: 1, from: \"x\"}\nS {v: null, from: \"x\"}\n");
}

TEST(Intake, joins_the_same_lines_wherever_the_program_is_killed) {
  for (const bool is_container : {false, true}) {
    const std::shared_ptr<const plan::Plan> plan =
        plan_of(fmt::format("connector Bus = feed({})\nstream S = T.from(Bus) .emit(line: line)",
                            is_container ? "format: \"cri\"" : "format: \"lines\", multiline: true"));
    std::vector<Broker::Message> messages;
    std::vector<std::string> expected;
    for (int i = 0; i < 8; ++i) {
      // The lines of two topics alternate.
      const std::string time = fmt::format("2023-11-14T22:13:0{}Z", i);
      for (const std::string_view part : {"first", "second", "third"}) {
        for (const char* const topic : {"a", "b"}) {
          const std::string prefix = is_container      ? fmt::format("{} stdout {} ", time, part == "third" ? 'F' : 'P')
                                     : part == "first" ? time + " "
                                                       : "";
          messages.push_back({topic, fmt::format("{}{}{}", prefix, topic, part)});
        }
      }
      for (const char* const topic : {"a", "b"})
        expected.push_back(fmt::format("S {{line: \"{0} {1}{2}first{3}{2}second{3}{2}third\"}}\n", time,
                                       is_container ? "stdout F " : "", topic, is_container ? "" : "\n"));
    }
    Random random(3);
    for (int round = 0; round < 100; ++round) {
      World world;
      world.broker.messages = messages;
      while (!world.run(plan, static_cast<int>(random.below(12)) + 1, random)) {
        world.outputs.kill();
        world.disk.end_process();
      }
      ASSERT_EQ(world.outputs.file, std::accumulate(expected.begin(), expected.end(), std::string()))
          << "round " << round;
    }
  }
}

TEST(Intake, ends_a_multiline_record_after_a_second_of_silence_also_in_a_replay) {
  const std::shared_ptr<const plan::Plan> plan =
      plan_of("connector Bus = feed(format: \"lines\", multiline: true)\nstream S = T.from(Bus) .emit(line: line)");
  World world;
  world.broker.messages = {{"a", "2023-11-14T22:13:00Z failed"}, {"a", " at one"}, {"a", " late"}, {"a", "unsent"}};
  const std::unique_ptr<journal::Journal> journal =
      journal::Journal::open(world.disk, "state", {.segment_bytes = 4096}).value();
  const std::unique_ptr<journal::ProgramJournal> entries = journal::SharedJournal(*journal).take(1);
  data::EpochBuilder builder(plan->projection);
  {
    const std::unique_ptr<Intake> intake =
        Intake::open(*plan, extensions(), world.clock, {.journal = entries.get()}).value();
    const auto events_after = [&](std::int64_t ms, std::size_t messages) {
      world.clock.pass(ms * ns_per_ms);
      world.broker.give(messages);
      for (int step = 0; step < 3; ++step) EXPECT_TRUE(intake->read(builder, 100).ok());
      return builder.events();
    };
    EXPECT_EQ(events_after(0, 0), 0U);
    EXPECT_EQ(events_after(0, 1), 0U);
    EXPECT_EQ(events_after(900, 1), 0U);
    EXPECT_TRUE(intake->looks_at().has_value());
    EXPECT_EQ(events_after(900, 0), 0U);
    EXPECT_EQ(events_after(100, 0), 1U);
    EXPECT_FALSE(intake->looks_at().has_value());
    EXPECT_EQ(events_after(0, 1), 2U);
  }
  data::EpochBuilder replayed(plan->projection);
  const std::unique_ptr<Intake> replay =
      Intake::open(*plan, extensions(), world.clock, {.journal = entries.get(), .is_replay = true}).value();
  ASSERT_TRUE(replay->read(replayed, 100).ok());
  EXPECT_EQ(replayed.events(), 2U);
}

TEST(Intake, rejects_parameters_that_do_not_apply_to_the_format) {
  World world;
  for (const char* const parameters : {"multiline: true", "format: \"csv\", records: \"a\""}) {
    const auto intake =
        Intake::open(*plan_of(fmt::format("connector Bus = feed({})\nstream S = T.from(Bus) .emit()", parameters)),
                     extensions(), world.clock, {});
    ASSERT_FALSE(intake.ok());
    EXPECT_NE(intake.error().message().find("does not apply to the format"), std::string::npos);
  }
}

TEST(Intake, says_where_messages_came_from_that_are_no_events) {
  struct Kept final : codec::BadRecords {
    void add(const codec::BadRecord& record) override { all.push_back(fmt::format("{} {}", record.origin, record.raw)); }
    std::vector<std::string> all;
  } kept;
  const std::shared_ptr<const plan::Plan> plan = plan_of("connector Bus = feed()\nstream S = T.from(Bus) .emit(v: v, key: _key)");
  World world;
  world.broker.messages = {{"a/\"b\"", "{\"v\": 1}", date, R"("_key": 1, "_partition": 3)"}, {"a", "{\"v\": ", date, R"("_key": 2, "_partition": 3)"},
                           {"a", R"([{"v": 3}, {"v": }])", date, R"("_key": 3, "_partition": 4)"},  {"c/\"d\"", "{v}"}};
  const std::unique_ptr<Intake> intake = Intake::open(*plan, extensions(), world.clock, {.input = {.bad_records = &kept}}).value();
  data::EpochBuilder builder(plan->projection);
  for (int step = 0; step < 5; ++step) {
    ASSERT_TRUE(intake->read(builder, 1).ok());
    world.broker.give(4);
    if (builder.positions() > 0) static_cast<void>(builder.finish());
  }
  EXPECT_EQ(kept.all, (std::vector<std::string>{R"("connector": "Bus", "topic": "a", "_key": 2, "_partition": 3 {"_key": 2, "_partition": 3, "v":)",
                                                R"("connector": "Bus", "topic": "a", "_key": 3, "_partition": 4 {"_key": 3, "_partition": 4, "v": })",
                                                R"("connector": "Bus", "topic": "c/\"d\"" {v})"}));
}

TEST(Intake, resumes_a_source_that_delivered_again_after_its_pause) {
  const std::shared_ptr<const plan::Plan> plan =
      plan_of("connector Bus = feed()\nstream S = T.from(Bus) .emit(v: value)");
  for (std::size_t read_between = 0; read_between < 20; ++read_between) {
    World world;
    world.broker.messages.assign(100, {"a", fmt::format("\"{}\"", std::string(1000, 'x'))});
    const Intake::Options options{.input = {.idle_wait_ms = 0}, .waiting_bytes_max = 20'000, .kept_bytes_max = 1};
    const std::unique_ptr<Intake> intake = Intake::open(*plan, extensions(), world.clock, options).value();
    data::EpochBuilder builder(plan->projection);
    ASSERT_TRUE(intake->read(builder, 1).ok());
    while (!world.broker.is_paused) world.broker.give(1);
    for (std::size_t i = 0; i < read_between; ++i) ASSERT_TRUE(intake->read(builder, builder.positions() + 1).ok());
    world.broker.give(1);  // the rest of a poll, or of a socket's buffer
    for (int step = 0; step < 100; ++step) ASSERT_TRUE(intake->read(builder, 1000).ok());
    EXPECT_FALSE(world.broker.is_paused) << read_between;
  }
}

TEST(Intake, waits_while_the_journal_has_no_room_and_says_so) {
  constexpr std::size_t count = 400;
  const std::shared_ptr<const plan::Plan> plan = plan_of("connector Bus = feed()\nstream S = T.from(Bus) .emit(v: value)");
  World world;
  world.broker.messages.assign(count, {"a", fmt::format("\"{}\"", std::string(200, 'x'))});
  const std::unique_ptr<journal::Journal> journal = journal::Journal::open(world.disk, "state", {.segment_bytes = 4096, .room_bytes = 16384}).value();
  const std::unique_ptr<journal::ProgramJournal> entries = journal::SharedJournal(*journal).take(1);
  const std::unique_ptr<Intake> intake =
      Intake::open(*plan, extensions(), world.clock, {.journal = entries.get()}).value();
  data::EpochBuilder builder(plan->projection);
  std::vector<std::string> news;
  std::size_t taken = 0;
  for (int step = 0; step < 2000 && taken < count; ++step) {
    world.broker.give(10);
    ASSERT_TRUE(intake->read(builder, 1000).ok());
    taken += builder.positions();
    if (builder.positions() > 0) static_cast<void>(builder.finish());
    for (std::string& each : intake->news()) news.push_back(std::move(each));
    // What a checkpoint does.
    if (news.size() % 2 == 1) {
      // It is not known whether it is silent while messages wait.
      EXPECT_FALSE(*intake->note_tick(EventTime{date}));
      ASSERT_TRUE(intake->forget_before(intake->places()).ok());
    }
  }
  EXPECT_EQ(taken, count);
  ASSERT_GE(news.size(), 2U);
  EXPECT_EQ(news[0],
            "no disk space left for the journal in state; ingestion is paused. Hint: free disk space to resume");
  EXPECT_EQ(news[1], "the journal has free space again");
}

}  // namespace
}  // namespace varpulis::live
