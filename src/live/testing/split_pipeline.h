#pragma once
// A live pipeline with a journal and checkpoints in memory, which reads partitioned test brokers.
#include <gtest/gtest.h>

#include "catalog/split_port.h"
#include "engine/compile.h"
#include "formats/register.h"
#include "functions/register.h"
#include "journal/shared_journal.h"
#include "journal/testing/memory_disk.h"
#include "live/deployment.h"
#include "live/input_declarations.h"
#include "live/intake.h"
#include "live/testing/clock.h"
#include "live/testing/written.h"
#include "ops/register.h"

namespace varpulis::live::testing {

using catalog::SplitState;
using journal::testing::Random;

inline constexpr std::int64_t first_event_ms = 1'700'000'000'000;

struct SplitEvent {
  char type = 'A';
  std::int64_t ms = 0, key = 0, value = 0;

  [[nodiscard]] std::string json() const {
    return fmt::format(R"({{"event_type": "{}", "timestamp": {}, "k": {}, "v": {}}})", type, first_event_ms + ms, key,
                       value);
  }
};

/// A broker with partitions, and the consumer that polls it.
struct SplitBroker {
  struct Partition {
    std::vector<std::string> messages;
    std::vector<std::int64_t> times;  // as the broker reports them
    std::size_t next = 0;
  };
  std::vector<Partition> partitions = std::vector<Partition>(1);
  catalog::SourcePort* port = nullptr;
  bool is_down = false, can_pause = true;

  /// One round, in which some partitions stall.
  void poll(Random& random) {
    if (port == nullptr) return;
    catalog::SplitPort& splits = port->splits();
    const bool is_survey = splits.begin_round();
    for (std::size_t i = 0; i < partitions.size() && is_survey && !is_down; ++i)
      splits.set_state(std::to_string(i), SplitState::behind);
    for (std::size_t i = 0; i < partitions.size() && !is_down; ++i) {
      const std::string name = std::to_string(i);
      if (random.one_in(3) || (can_pause && splits.is_paused(name))) continue;
      Partition& partition = partitions[i];
      std::vector<catalog::SourceMessage> batch;
      for (auto count = 1 + random.below(12); count > 0 && partition.next < partition.messages.size(); --count) {
        batch.push_back(
            {.payload = partition.messages[partition.next], .topic = "t", .time = partition.times[partition.next]});
        ++partition.next;
      }
      if (!batch.empty()) static_cast<void>(port->take(batch, {.part = name, .text = std::to_string(partition.next)}));
      splits.set_state(name, partition.next < partition.messages.size() ? SplitState::behind : SplitState::caught_up);
    }
    port->set_connected(!is_down);
    splits.end_round(!is_down);
  }
};
inline std::vector<SplitBroker>* split_brokers = nullptr;

class SplitSource final : public catalog::Source {
 public:
  explicit SplitSource(SplitBroker& server) : broker_(server) {}
  ~SplitSource() override { broker_.port = nullptr; }
  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    for (SplitBroker::Partition& partition : broker_.partitions) partition.next = 0;
    for (const catalog::SourcePlace& place : places)
      broker_.partitions[std::stoul(place.part)].next = std::stoul(place.text);
    broker_.port = &port;
    port.splits().expect_rounds();
    return {};
  }
  void resume() override {}
  void confirm(std::uint64_t /*number*/) override {}

 private:
  SplitBroker& broker_;
};

inline const catalog::Catalog& with_split_brokers() {
  static constexpr catalog::SourceSupport sources = {
      .open = [](const std::vector<catalog::ConnectorSettings>& settings,
                 const catalog::SourceHost&) -> Result<std::unique_ptr<catalog::Source>> {
        SplitBroker& server = split_brokers->at(std::stoul(settings.front().connector.substr(1)));
        return std::unique_ptr<catalog::Source>(std::make_unique<SplitSource>(server));
      },
      .matches = nullptr};
  static const catalog::Catalog catalog = [] {
    catalog::Catalog all;
    formats::register_formats(all);
    ops::register_operators(all);
    functions::register_functions(all);
    functions::register_aggregates(all);
    all.add(catalog::ConnectorDescriptor{
        .name = "splits", .summary = "Of a test.", .example = "connector S0 = splits()", .sources = &sources});
    return all;
  }();
  return catalog;
}

/// A pipeline whose connector S<i> reads brokers[i], and everything that survives its crashes.
class SplitPipeline {
 public:
  static constexpr std::size_t budget_bytes = 4096;

  SplitPipeline(const std::string& program, std::size_t broker_count, std::uint64_t seed = 1)
      : brokers(broker_count), random(seed) {
    split_brokers = &brokers;
    clock.date_at_start = first_event_ms * ns_per_ms + 24 * ns_per_hour;
    const engine::Compilation compilation =
        engine::compile("main.vpl", program, with_split_brokers(), {.purpose = sema::Purpose::run});
    EXPECT_NE(compilation.plan, nullptr) << program << compilation.diagnostics.all().back().message;
    plan = compilation.plan;
    start();
  }

  void crash() {
    deployment.reset();
    intake.reset();
    entries_.reset();
    journal_.reset();
    outputs.kill();
    if (random.one_in(2)) disk_.lose_power();
    else disk_.end_process();
    start();
  }
  void step() {
    clock.pass(ns_per_ms);
    for (SplitBroker& each : brokers) {
      for (auto polls = random.below(3); polls > 0; --polls) each.poll(random);
    }
    const Result<Deployment::Step> stepped = deployment->step(*intake);
    ASSERT_TRUE(stepped.ok()) << stepped.error().message();
  }
  void steps(int count, std::int64_t interval = 0) {
    for (; count > 0; --count, clock.pass(interval)) step();
  }
  /// Fails if the merge holds any of that many events back. Then lets all splits become inactive.
  void process(std::size_t events) {
    for (SplitBroker& each : brokers) each.is_down = false;
    for (int limit = 20'000; limit > 0 && deployment->engine().events() < events; --limit) step();
    EXPECT_EQ(deployment->engine().events(), events);
    for (int limit = 2'000; limit > 0 && intake->looks_at(); --limit) steps(1, 50 * ns_per_ms);
  }
  void publish(std::size_t server, const SplitEvent& event, std::size_t partition = 0,
               std::int64_t broker_time = catalog::SourceMessage::no_time) {
    brokers[server].partitions[partition].times.push_back(broker_time);
    brokers[server].partitions[partition].messages.push_back(event.json());
  }

  std::vector<SplitBroker> brokers;
  Random random;
  std::shared_ptr<const plan::Plan> plan;
  TestClock clock;
  Written outputs;

 private:
  void start() {
    journal_ = journal::Journal::open(disk_, "state", {.segment_bytes = 16'384}).value();
    entries_ = journal::SharedJournal(*journal_).take(1);
    Intake::Options options{
        .input = {.idle_wait_ms = 0}, .journal = entries_.get(), .waiting_bytes_max = 4 * budget_bytes};
    use_declarations(options.input, *plan);
    intake = Intake::open(*plan, with_split_brokers(), clock, std::move(options)).value();
    deployment.emplace(std::make_unique<engine::Engine>(plan, engine::EngineOptions{}, outputs),
                       Surroundings{.clock = &clock, .outlets = &outputs, .checkpoints = &checkpoints_},
                       Deployment::Options{.epoch_size = engine::EpochSize::fixed(1 + random.below(20)),
                                           .answers_at_once = true,
                                           .checkpoint_interval = 4 * ns_per_ms});
    EXPECT_TRUE(deployment->resume(*intake).value());
  }

  Saved checkpoints_;
  journal::testing::MemoryDisk disk_{1};
  std::unique_ptr<journal::Journal> journal_;
  std::unique_ptr<journal::ProgramJournal> entries_;

 public:
  std::unique_ptr<Intake> intake;  // destroyed before the journal
  std::optional<Deployment> deployment;
};

/// Moves the lines of each stream with a watermark to the end, because only those may trail the others.
inline std::string watermarked_last(const plan::Plan& plan, std::string_view output) {
  std::map<std::string_view, std::string> streams;
  for (; !output.empty(); output.remove_prefix(output.find('\n') + 1)) {
    const std::string_view name = output.substr(0, output.find(' '));
    const auto stage = std::ranges::find(plan.stages, name, &plan::Stage::name);
    const bool may_trail = stage != plan.stages.end() && stage->settings.event_time;
    streams[may_trail ? name : std::string_view()] += output.substr(0, output.find('\n') + 1);
  }
  std::string lines;
  for (const auto& [name, own] : streams) lines += own;
  return lines;
}

/// The oracle: the engine alone, on the events in time order.
inline std::string sorted_output(const std::shared_ptr<const plan::Plan>& plan, const std::vector<SplitEvent>& events) {
  Written outputs;
  engine::Engine engine(plan, {}, outputs);
  data::EpochBuilder builder(engine.projection());
  for (const SplitEvent& event : events) {
    data::TypeBuilder& type = builder.type(std::string(1, event.type));
    for (const auto& [name, value] : {std::pair("k", event.key), std::pair("v", event.value)}) {
      if (data::ColumnBuilder* const column = type.wanted() ? type.field(name) : nullptr)
        column->integer(type.row(), value);
    }
    builder.end_event(type, {(first_event_ms + event.ms) * ns_per_ms});
  }
  engine.feed(builder.finish());
  engine.drain();
  EXPECT_TRUE(outputs.pass_on(true).value());
  return outputs.file;
}

}  // namespace varpulis::live::testing
