#include "live/instance.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "data/member_paths.h"
#include "data/text.h"
#include "engine/compile.h"
#include "formats/register.h"
#include "functions/register.h"
#include "journal/shared_journal.h"
#include "journal/testing/memory_disk.h"
#include "live/testing/clock.h"
#include "live/testing/written.h"
#include "ops/register.h"

namespace varpulis::live {
namespace {

using journal::testing::Random;
using Step = Deployment::Step;
using ::testing::ElementsAre;

/// The other sides of a program: a table that keeps the numbers of rows, and a service whose answers change.
struct OtherSides {
  std::vector<std::string> table;
  bool is_down = false;
  std::int64_t asked = 0;
  std::function<void()> on_row = nullptr;
};
OtherSides* others = nullptr;

/// Passes over rows whose numbers the table has, as the sinks of databases do.
class NumberedSink final : public catalog::Sink {
 public:
  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    for (std::size_t i = begin; i < begin + count; ++i)
      lines += data::display(data::Value::map(data::row_as_map(*rows.batch, rows.row(i)))) + '\n';
  }
  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    if (others->is_down)
      return catalog::SinkAnswer{.outcome = catalog::SinkAnswer::Outcome::try_again, .cause = "down"};
    if (others->on_row) others->on_row();
    for (std::string_view rest = records.lines; !rest.empty(); rest.remove_prefix(rest.find('\n') + 1), ++taken_) {
      if (before_ + taken_ >= others->table.size()) others->table.emplace_back(rest.substr(0, rest.find('\n')));
    }
    return catalog::SinkAnswer{};
  }
  Result<std::uint64_t> make_durable() override { return taken_; }
  Result<std::string> place() override { return std::to_string(before_ + taken_); }
  Result<void> go_back(std::string_view place) override {
    before_ = std::stoull(std::string(place));
    return {};
  }

 private:
  std::uint64_t before_ = 0, taken_ = 0;
};

class ChangingService final : public catalog::LookupSource {
 public:
  std::vector<catalog::LookupAnswer> request(std::span<const data::Value> keys, std::uint64_t /*timeout*/) override {
    std::vector<catalog::LookupAnswer> answers(keys.size());
    for (catalog::LookupAnswer& answer : answers) {
      answer.outcome = catalog::LookupAnswer::Outcome::found;
      answer.fields.set("copies", data::Value::integer(++others->asked * 7 % 5 % 2 + 1));
    }
    return answers;
  }
};

constexpr catalog::SinkSupport numbered = {
    .target = [](const catalog::ConnectorSettings&) { return std::string("table"); },
    .open = [](const catalog::ConnectorSettings&, const catalog::SinkHost&) -> Result<std::unique_ptr<catalog::Sink>> {
      return std::unique_ptr<catalog::Sink>(std::make_unique<NumberedSink>());
    },
    .batch_bytes = 0};
constexpr catalog::LookupSupport changing = {
    .check = [](const catalog::ConnectorSettings&) { return Result<void>(); },
    .load = [] { return Result<void>(); },
    .open = [](const catalog::ConnectorSettings&, const catalog::PermissionsPtr&)
        -> std::unique_ptr<catalog::LookupSource> { return std::make_unique<ChangingService>(); },
    .package = "none"};

const catalog::Catalog& with_other_sides() {
  static const catalog::Catalog catalog = [] {
    catalog::Catalog everything;
    formats::register_formats(everything);
    ops::register_operators(everything);
    functions::register_functions(everything);
    functions::register_aggregates(everything);
    catalog::ConnectorDescriptor both{.name = "other", .summary = "Of a test.", .example = "connector O = other()"};
    both.sinks = &numbered;
    both.lookups = &changing;
    everything.add(std::move(both));
    return everything;
  }();
  return catalog;
}

std::shared_ptr<const plan::Plan> compiled(std::string_view text) {
  const engine::Compilation made =
      engine::compile("main.vpl", "connector O = other()\n" + std::string(text), with_other_sides(), {});
  EXPECT_NE(made.plan, nullptr) << made.diagnostics.all().front().message;
  return made.plan;
}

/// How many rows an event gives depends on its answer.
constexpr std::string_view by_answers = R"(
stream Asked = T .enrich(O, key: v % 3, fields: [copies], cache_ttl: 0s)
stream First = Asked .emit(v: v, copy: 1, of: copies) .to(O)
stream Second = Asked .where(copies == 2) .emit(v: v, copy: 2, of: copies) .to(O))";

class Lives : public ::testing::Test {
 public:
  Lives() {
    others = &sides;
    clock.date_at_start = 1'700'000'000 * ns_per_s;
  }

  /// As after a crash of the machine.
  void start(std::string_view text, std::size_t epoch_size = 4) {
    instance.reset();
    entries.reset();
    journal.reset();
    journal = journal::Journal::open(disk, "journal", journal_options).value();
    shared.emplace(*journal);
    entries = shared->take(1);
    instance = open(text, epoch_size, *entries, false);
  }

  std::unique_ptr<Instance> open(std::string_view text, std::size_t epoch_size, journal::ProgramJournal& own,
                                 bool is_standby) {
    Instance::Options options{
        .steps = {.epoch_size = engine::EpochSize::fixed(epoch_size), .answers_at_once = true, .is_live = true},
        .intake = Intake::Options{.input = {.idle_wait_ms = 0}, .takes_requests = true},
        .opens_sinks = true,
        .is_standby = is_standby};
    const Instance::Surroundings around{.results = outputs,
                                        .catalog = &with_other_sides(),
                                        .clock = &clock,
                                        .checkpoints = &checkpoints,
                                        .journal = &own,
                                        .tell = [this](Severity severity, std::string_view note) {
                                          (severity == Severity::note ? notes : warnings).emplace_back(note);
                                        }};
    std::unique_ptr<Instance> opened = Instance::open(compiled(text), around, std::move(options)).value();
    EXPECT_TRUE(opened->resume().value());
    return opened;
  }

  /// Until nothing more is taken.
  Step settle() {
    for (;;) {
      const std::uint64_t before = instance->engine().next_position();
      const Result<Step> step = instance->step();
      EXPECT_TRUE(step.ok()) << step.error().message();
      if (!step || instance->engine().next_position() == before) return step ? *step : Step::stopped;
    }
  }

  void give(const std::vector<std::string>& events) {
    static_cast<void>(instance->intake()->take(std::vector<std::string_view>(events.begin(), events.end())));
  }
  void give(std::size_t count) {
    std::vector<std::string> events;
    events.reserve(count);
    while (events.size() < count) events.push_back(fmt::format(R"({{"event_type": "T", "v": {}}})", given++));
    give(events);
  }

  /// Each event has as many rows as its first one says, in the order of the events.
  void expect_each_row_once() const {
    std::vector<std::string> expected;
    for (std::size_t v = 0; v < given; ++v) {
      const bool has_two = expected.size() < sides.table.size() && sides.table[expected.size()].ends_with("2}");
      for (int copy = 1; copy <= (has_two ? 2 : 1); ++copy)
        expected.push_back(fmt::format("{{v: {}, copy: {}, of: {}}}", v, copy, has_two ? 2 : 1));
    }
    EXPECT_EQ(sides.table, expected);
  }

  OtherSides sides;
  testing::TestClock clock;
  testing::Saved checkpoints;
  testing::Written outputs;
  journal::testing::MemoryDisk disk{1};
  journal::Options journal_options;
  std::unique_ptr<journal::Journal> journal;
  std::optional<journal::SharedJournal> shared;
  std::unique_ptr<journal::ProgramJournal> entries;
  std::vector<std::string> notes, warnings;
  std::unique_ptr<Instance> instance;
  std::size_t given = 0;
};

TEST_F(Lives, give_a_numbered_sink_each_row_once_although_answers_change) {
  Random random(1);
  for (int life = 0; life < 200; ++life) {
    // Epochs are cut elsewhere each time, and some lives end within their recovery.
    start(by_answers, 1 + random.below(7));
    if (random.below(3) == 0) {
      ASSERT_TRUE(instance->step());
    } else {
      give(1 + random.below(12));
      settle();
    }
    if (random.below(4) == 0) { ASSERT_TRUE(instance->save()); }
  }
  start(by_answers);
  settle();
  expect_each_row_once();
}

TEST_F(Lives, project_the_nested_members_of_each_version_across_reload_and_restart) {
  const auto reading = [](char member) { return fmt::format("stream S = T .emit(v: u.{}) .to(O)", member); };
  const auto is_projected = [this] {
    settle();
    give({fmt::format(R"({{"event_type": "T", "u": {{"a": 1, "b": 2, "c": 3, "d": "{:300}"}}}})", "")});
    settle();
    return !data::MemberPaths(instance->deployment().builder().projection().find("T")->fields).empty();
  };
  start(reading('a'));
  EXPECT_TRUE(is_projected());
  ASSERT_TRUE(instance->reload(compiled(reading('b')), nullptr));
  EXPECT_TRUE(is_projected());
  ASSERT_TRUE(instance->save());
  start(reading('c'));
  EXPECT_TRUE(is_projected());
  EXPECT_THAT(sides.table, ElementsAre("{v: 1}", "{v: 2}", "{v: 3}"));
  ASSERT_TRUE(instance->reload(compiled(reading('c') + "\nstream P = T as t -> U .emit(v: t.v)"), nullptr));
  EXPECT_FALSE(is_projected());
}

TEST_F(Lives, go_on_in_a_standby_or_in_themselves_behind_a_handover_at_any_epoch) {
  Random random(2);
  const auto work = [&] {
    give(1 + random.below(9));
    // Often it is handed over within an entry, or with rows that the sink lacks.
    for (std::uint64_t steps = random.below(4); steps > 0; --steps) ASSERT_TRUE(instance->step());
  };
  start(by_answers);
  for (int move = 0; move < 300; ++move) {
    settle();
    if (random.below(3) == 0) { ASSERT_TRUE(instance->save()); }
    ASSERT_TRUE(instance->deployment().begin_outputs(instance->input()));
    // It reads the same files, where a move brings it a copy.
    std::unique_ptr<journal::ProgramJournal> copy = journal::SharedJournal(*journal).take(1);
    std::unique_ptr<Instance> standby = open(by_answers, 1 + random.below(7), *copy, true);
    const auto follow = [&] {
      const auto before = std::pair(sides.asked, sides.table.size());
      while (!standby->follow(instance->engine().next_position()).value()) continue;
      EXPECT_EQ(std::pair(sides.asked, sides.table.size()), before) << "a standby asks nothing, and sends nothing";
    };
    for (std::uint64_t rounds = random.below(3); rounds > 0; --rounds) {
      work();
      follow();
    }
    sides.is_down = random.below(4) == 0;
    work();
    const Handover handover = Handover::of(instance->hand_over(0).value().bytes()).value();
    sides.is_down = false;
    if (random.below(4) > 0) {
      follow();
      instance = std::move(standby);
      entries = std::move(copy);
    }
    standby.reset();
    copy.reset();
    ASSERT_TRUE(instance->take_over(handover));
    if (random.below(2) == 0) settle();
    if (random.below(4) == 0) start(by_answers, 1 + random.below(7));
  }
  settle();
  expect_each_row_once();
}

TEST_F(Lives, keep_the_numbers_of_their_rows_when_they_are_stopped_within_their_recovery) {
  start(by_answers);
  give(12);
  settle();
  start(by_answers);
  ASSERT_TRUE(instance->step());
  ASSERT_TRUE(instance->stop());
  start(by_answers);
  give(3);
  settle();
  expect_each_row_once();
}

TEST_F(Lives, let_a_row_leave_only_when_its_answer_is_durable) {
  start(by_answers);
  sides.on_row = [this] { EXPECT_EQ(entries->durable_up_to(), entries->next_number() - 1); };
  give(20);
  settle();
  expect_each_row_once();
}

TEST_F(Lives, put_rows_into_a_checkpoint_first_where_the_journal_has_no_room_for_their_answers) {
  journal_options = {.segment_bytes = 4096, .room_bytes = 16384};
  start(by_answers);
  give(12);
  ASSERT_TRUE(instance->step());
  while (journal->append(2, messages_entry, {}).value()) {}
  const std::size_t rows = sides.table.size();
  sides.on_row = [&] { EXPECT_THAT(checkpoints.all.back().outputs.back().text, ::testing::HasSubstr("v: 4,")); };
  ASSERT_TRUE(instance->step());
  EXPECT_GT(sides.table.size(), rows);
  sides.on_row = nullptr;
  journal_options = {};
  start(by_answers);
  settle();
  expect_each_row_once();
}

TEST_F(Lives, do_not_go_on_in_a_standby_that_lacks_answers) {
  journal_options = {.segment_bytes = 4096, .room_bytes = 16384};
  start(by_answers);
  give(12);
  ASSERT_TRUE(instance->step());
  const std::unique_ptr<journal::ProgramJournal> copy = journal::SharedJournal(*journal).take(1);
  const std::unique_ptr<Instance> standby = open(by_answers, 12, *copy, true);
  while (journal->append(2, messages_entry, {}).value()) {}
  ASSERT_TRUE(instance->step());
  const Result<bool> followed = standby->follow(instance->engine().next_position());
  ASSERT_FALSE(followed.ok());
  EXPECT_THAT(followed.error().message(), ::testing::HasSubstr("is missing lookup results"));
}

TEST_F(Lives, wait_for_no_sink_that_is_down) {
  constexpr std::string_view first = "stream S = T .emit(v: v, version: 1) .to(O)";
  constexpr std::string_view second = "stream S = T .emit(v: v, version: 2) .to(O)";
  sides.is_down = true;
  start(first, 2);
  const std::string empty_state = instance->engine().save();
  give(3);
  EXPECT_EQ(settle(), Step::held_up);
  // Of ten minutes only the first brings a checkpoint: nothing changes after it.
  const std::size_t saved = checkpoints.all.size();
  for (int minute = 0; minute < 10; ++minute) {
    clock.pass(ns_per_minute);
    EXPECT_EQ(settle(), Step::held_up);
  }
  EXPECT_EQ(checkpoints.all.size(), saved + 1);
  const std::int64_t before = clock.now();
  EXPECT_TRUE(instance->reload(compiled(second)));
  EXPECT_TRUE(instance->restore(empty_state));
  EXPECT_TRUE(instance->save());
  EXPECT_EQ(clock.now(), before);
  EXPECT_THAT(instance->stop().value().kept,
              ElementsAre(::testing::StartsWith("2 rows have not reached the sink O and are saved for delivery")));
  EXPECT_EQ(clock.now(), before);
  sides.is_down = false;
  start(second);
  settle();
  EXPECT_THAT(sides.table, ElementsAre("{v: 0, version: 1}", "{v: 1, version: 1}", "{v: 2, version: 2}"));
}

TEST_F(Lives, keep_the_version_that_runs_where_the_other_is_not_stored) {
  start("stream S = T .emit(version: 1) .to(O)");
  const auto keep = [] { return Result<void>(Error(ErrorCode::io, "no room")); };
  EXPECT_EQ(instance->reload(compiled("stream S = T .emit(version: 2) .to(O)"), keep).error().message(), "no room");
  give(1);
  settle();
  EXPECT_THAT(sides.table, ElementsAre("{version: 1}"));
}

TEST_F(Lives, end_without_a_checkpoint_once_they_are_fenced) {
  start("stream S = T .emit(v: v)");
  give(1);
  settle();
  const std::size_t saved = checkpoints.all.size();
  const std::unique_ptr<journal::ProgramJournal> successor = shared->take(1);
  EXPECT_THAT(instance->step().error().message(), ::testing::HasSubstr("another instance"));
  EXPECT_FALSE(instance->save());
  EXPECT_EQ(checkpoints.all.size(), saved);
}

TEST_F(Lives, keep_times_of_arrival_from_going_back_on_a_machine_whose_clock_is_behind) {
  constexpr std::string_view times = "stream S = T .emit(at: timestamp) .to(O)";
  start(times);
  give(1);
  settle();
  ASSERT_TRUE(instance->save());
  // The journal does not come along.
  instance.reset();
  ASSERT_TRUE(entries->append(lost_entry, {}));
  checkpoints.all.back().inputs.front().events = entries->next_number() - 1;
  clock.date_at_start -= ns_per_hour;
  start(times);
  settle();
  give(1);
  settle();
  ASSERT_EQ(sides.table.size(), 2U);
  EXPECT_EQ(sides.table[1], sides.table[0]);
}

TEST_F(Lives, keep_times_of_arrival_from_going_back_for_a_request_during_recovery) {
  constexpr std::string_view times = "stream S = T .emit(at: timestamp) .to(O)";
  start(times);
  give(1);
  settle();
  clock.date_at_start -= ns_per_hour;
  start(times);
  give(1);
  settle();
  ASSERT_EQ(sides.table.size(), 2U);
  EXPECT_EQ(sides.table[1], sides.table[0]);
}

TEST_F(Lives, tell_some_late_events_each_minute_and_count_the_others) {
  start("stream S = T .watermark(out_of_order: 10s) .emit(v: v)");
  const auto at = [](int second) {
    return fmt::format(R"({{"event_type": "T", "timestamp": "2020-01-01T00:00:{:02}Z", "v": {}}})", second, second);
  };
  give({at(50), at(38), at(45), at(30), at(20), at(10), at(0)});
  settle();
  EXPECT_THAT(
      std::exchange(notes, {}),
      ElementsAre(
          "S: T {v: 38} at 2020-01-01T00:00:38Z is late, 2s behind the watermark",
          "S: T {v: 30} at 2020-01-01T00:00:30Z is late, 10s behind the watermark",
          "S: T {v: 20} at 2020-01-01T00:00:20Z is late, 20s behind the watermark; further late events are only "
          "counted for now"));
  clock.pass(ns_per_minute);
  settle();
  give({at(1)});
  settle();
  EXPECT_THAT(notes, ElementsAre(::testing::EndsWith("; 2 more were late since the previous report")));
}

TEST_F(Lives, log_disorder_once_per_minute_and_clear_it_after_a_minute) {
  start("stream S = A -> B .within(1s) .emit()");
  give({R"({"event_type": "B", "timestamp": "2020-01-01T01:00:00Z"})"});
  for (int i = 0; i < 3; ++i) {
    give({R"({"event_type": "A", "timestamp": "2020-01-01T00:00:00Z"})"});
    settle();
    clock.pass(20 * ns_per_s);
  }
  EXPECT_THAT(warnings, ElementsAre(::testing::HasSubstr(".watermark(out_of_order: 2h)")));
  EXPECT_EQ(instance->source_quality().at(0).recent.events, 3U);
  clock.pass(40 * ns_per_s);
  EXPECT_EQ(instance->source_quality().at(0).recent.events, 0U);
  EXPECT_EQ(instance->source_quality().at(0).out_of_order, 3U);
}

}  // namespace
}  // namespace varpulis::live
