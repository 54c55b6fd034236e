// Tasks behind serialized links, together with the merging task, must behave like one process.
#include <set>

#include <gtest/gtest.h>

#include "catalog/late_observer.h"
#include "engine/compile.h"
#include "engine/partition_task.h"
#include "engine/testing/random_programs.h"
#include "engine/testing/transcript.h"
#include "library/builtin_catalog.h"
#include "plan/task_split.h"
#include "runtime/tasks/messages.h"
#include "runtime/tasks/task_failure.h"

namespace varpulis::partition_tasks_test {
namespace {

using data::Value;
using engine::PartitionTask;
using engine::random_programs::add_event;
using engine::random_programs::Event;
using engine::random_programs::first_difference;
using engine::random_programs::Generator;
using PlanPtr = std::shared_ptr<const plan::Plan>;

PlanPtr compile(const std::string& program, bool records_matches = false) {
  static const catalog::Catalog catalog = builtin_catalog();
  const engine::Compilation compilation =
      engine::compile("program", program, catalog, {.read_file = {}, .records_matches = records_matches});
  EXPECT_TRUE(compilation.plan) << program << compilation.diagnostics.all().back().message;
  return compilation.plan;
}

/// Loses a task before every `period`-th request, and rebuilds it from its snapshot and the later requests.
class FailingLinker final : public engine::TaskLinker {
 public:
  std::unique_ptr<engine::TaskLink> link(engine::TaskSpec spec) override {
    last_spec = spec;
    return std::make_unique<Link>(*this, std::move(spec));
  }

  std::size_t period = SIZE_MAX, requests = 0, request_bytes = 0;
  engine::TaskSpec last_spec;
  std::string last_request;
  std::function<Result<std::string>(const std::string& reply)> damage;  // replaces the replies of task 1

 private:
  class Link final : public engine::TaskLink {
   public:
    Link(FailingLinker& linker, engine::TaskSpec spec) : linker_(linker), spec_(std::move(spec)) {}
    void send(std::string request) override {
      if (++linker_.requests % linker_.period == 0 || !task_) {
        task_ = PartitionTask::open(spec_, snapshot_).value();
        for (const std::string& earlier : log_) EXPECT_TRUE(task_->handle(earlier).ok());
      }
      linker_.request_bytes += request.size();
      linker_.last_request = request;
      log_.push_back(std::move(request));
    }
    Result<std::string> receive() override {
      std::string reply = task_->handle(log_.back()).value();
      if (log_.size() > 1 && task_->can_snapshot() && linker_.period != SIZE_MAX) {
        snapshot_ = task_->snapshot();
        log_.clear();
      }
      if (linker_.damage && spec_.index == 1) return linker_.damage(reply);
      return reply;
    }

   private:
    FailingLinker& linker_;
    engine::TaskSpec spec_;
    std::unique_ptr<PartitionTask> task_;
    std::string snapshot_;
    std::vector<std::string> log_;
  };
};

/// Adds what a server takes from a run: matches, the alerts that belong to them, and late rows.
class HostTranscript final : public engine::random_programs::Transcript, public catalog::LateObserver {
 public:
  void match(const catalog::MatchRecord& record) override {
    EXPECT_TRUE(matches.emplace(record.root, record.id).second) << "two matches have one root";
    lines.push_back(fmt::format("match {} of {}", record.id, record.pattern->rule));
    for (const auto& event : record.events) data::append_debug(lines.back(), Value::map(*event.fields));
  }
  void alert_origin(const catalog::AlertOrigin& origin) override {
    Transcript::alert_origin(origin);
    if (matches.contains(origin.root)) lines.back() += matches[origin.root];
  }
  void end_epoch(const engine::HandedOut&) override { matches.clear(); }
  void late(std::string_view stream, const data::Rows& rows, std::size_t i, EventTime watermark) override {
    if (watermark == EventTime::min()) return;  // missed_deadline() is an estimate for monitoring, not a late row
    late_rows.insert(fmt::format("late in {}: {}", stream, rows.keys->first_position + rows.position(i)));
  }

  std::map<std::uint64_t, std::string> matches;  // ids by root
  std::multiset<std::string> late_rows;
};

/// Feeds an equal share of the events with each number of tasks, with a checkpoint in between.
std::vector<std::string> run(const PlanPtr& plan, const std::vector<Event>& events, std::size_t batch,
                             const std::vector<std::uint32_t>& tasks, engine::TaskLinker* linker = nullptr) {
  HostTranscript sink;
  std::unique_ptr<engine::Engine> engine;
  data::EpochBuilder builder(plan->projection);
  for (std::size_t part = 0, next = 0; part < tasks.size(); ++part) {
    if (part == 0 || tasks[part] != tasks[part - 1]) {
      const std::string checkpoint = engine ? engine->save() : "";
      const engine::EngineOptions options{.late_observer = &sink, .partitions = tasks[part], .task_linker = linker};
      engine = std::make_unique<engine::Engine>(plan, options, sink);
      EXPECT_TRUE(part == 0 || engine->load(checkpoint).ok());
      EXPECT_EQ(engine->statistics().tasks.size(), tasks[part] > 1 ? tasks[part] : 0);
    }
    for (const std::size_t end = events.size() * (part + 1) / tasks.size(); next < end;) {
      add_event(builder, events[next++]);
      if (builder.positions() == batch || next == end) engine->feed(builder.finish());
    }
  }
  engine->finish();
  sink.add_counters(engine->statistics());
  sink.lines.insert(sink.lines.end(), sink.late_rows.begin(), sink.late_rows.end());
  return std::move(sink.lines);
}

/// Returns the lines of one process.
std::vector<std::string> expect_one_process(const PlanPtr& plan, const std::vector<Event>& events, std::size_t batch) {
  std::vector<std::string> expected = run(plan, events, batch, {1, 1, 1});
  FailingLinker linker;
  linker.period = 7;
  EXPECT_EQ(first_difference(run(plan, events, batch, {4, 4, 4}, &linker), expected), "");
  EXPECT_EQ(first_difference(run(plan, events, batch, {4, 8, 3}), expected), "");
  return expected;
}

void count_features(const plan::TaskRegion& region, std::map<std::string, int>& covered) {
  using enum catalog::StateScope::CrossKey;
  covered["front"] += region.front.empty() ? 0 : 1;
  covered["back in batches"] += !region.back.empty() && !region.is_traced() ? 1 : 0;
  covered["trace"] += region.is_traced() ? 1 : 0;
  covered["stepped"] += region.component.stepped && !region.is_traced() ? 1 : 0;
  for (const plan::TaskStage& stage : region.stages) {
    covered["cut"] += stage.is_cut ? 1 : 0;
    covered["join"] += stage.exchanges == expiry ? 1 : 0;
    covered["negation"] += stage.exchanges == cancellation ? 1 : 0;
    covered["top"] += stage.exchanges == closing ? 1 : 0;
  }
}

TEST(PartitionTasks, equal_one_process_for_random_programs_through_failures_and_rescaling) {
  std::map<std::string, int> covered;
  // --gtest_random_seed selects other programs.
  const auto first = static_cast<std::uint32_t>(GTEST_FLAG_GET(random_seed)) * 10'000;
  for (std::uint32_t seed = first, programs = 0; programs < 1000; ++seed) {
    ASSERT_LT(seed, first + 10'000) << "too few programs can be partitioned";
    Generator generator(seed);
    const std::string program = seed % 3 == 0 ? generator.program() : generator.merging_program();
    const PlanPtr plan = compile(program, seed % 5 == 0);
    if (!plan) continue;
    const plan::TaskSplit split = plan::task_split(*plan);
    if (plan::task_keys(split).empty()) continue;
    ++programs;
    for (const plan::TaskRegion& region : split.regions) count_features(region, covered);
    SCOPED_TRACE(fmt::format("seed {}\n{}", seed, program));
    expect_one_process(plan, generator.events(), seed % 2 == 0 ? 1000 : 5 + seed % 20);
  }
  for (const auto& [feature, count] : covered) EXPECT_GE(count, 20) << feature;
}

// Sparse rows leave windows empty, which a late row may still open unless another key has closed a later one.
TEST(PartitionTasks, agree_on_the_late_rows_of_ranked_windows) {
  for (const char* window : {"100ms", "400ms", "250ms, sliding: 100ms"}) {
    const PlanPtr plan =
        compile(fmt::format("stream S = merge(A, B) .where(v > 7) .partition_by(k) "
                            ".window({}, align: true) .aggregate(n: sum(n)) .top(2, by: n % 2) .emit()",
                            window));
    for (std::uint32_t seed = 0; seed < 30; ++seed) {
      SCOPED_TRACE(fmt::format("{}, seed {}", window, seed));
      std::vector<Event> events = Generator(seed).events();
      for (std::size_t n = 0; n < events.size(); n += 3) events[n].time_ms -= 300;
      expect_one_process(plan, events, seed % 4 == 0 ? 7 : 1000);
    }
  }
}

/// Each with the streams that run in the tasks.
const std::pair<const char*, const char*> nexmark_queries[] = {
    {R"(
stream Offer = Auction .where(category == 10)
stream Local = Person .where(state in ["OR", "ID", "CA"])
stream Q3 = join(Offer, Local)
    .on(Offer.seller == Local.id, pairs: all)
    .window(1d)
    .emit(auction: Offer.id, name: Local.name, city: Local.city, state: Local.state)
)",
     "Offer Local Q3"},
    {R"(
stream Counts = Bid
    .partition_by(auction)
    .window(10s, sliding: 2s, align: true)
    .aggregate(bids: count())
    .select(start_ns: window_start, auction, bids)
stream Q5 = Counts
    .partition_by(start_ns)
    .window(session: 10s)
    .order_by(bids desc, auction)
    .limit(1)
    .emit(start_ns: start_ns, auction: auction, bids: bids)
)",
     "Counts"},
    {R"(
stream Joined = Person .select(id, name, start_ms: date_time / 10000 * 10000)
stream Selling = Auction
    .select(seller, start_ms: date_time / 10000 * 10000)
    .distinct([seller, start_ms], within: 10s)
stream Q8 = join(Joined, Selling)
    .on(Joined.id == Selling.seller and Joined.start_ms == Selling.start_ms)
    .window(10s)
    .emit(person: Joined.id, name: Joined.name, start_ms: Joined.start_ms)
)",
     "Joined Q8"},
    {R"(
stream Q11 = Bid
    .partition_by(bidder)
    .window(session: 10s)
    .aggregate(first_ms: first(date_time), last_ms: last(date_time), bids: count())
    .emit(bidder: bidder, first_ms: first_ms, last_ms: last_ms, bids: bids)
)",
     "Q11"},
    {R"(
stream Q17 = Bid
    .partition_by(auction)
    .window(1d, align: true)
    .aggregate(bids: count(), low: count_if(price < 10000), middle: count_if(price >= 10000 and price < 1000000),
               high: count_if(price >= 1000000), lowest: min(price), highest: max(price), mean: avg(price),
               total: sum(price))
    .emit(auction: auction, day_ns: window_start, bids: bids, low: low, middle: middle, high: high, lowest: lowest,
          highest: highest, mean: mean, total: total)
)",
     "Q17"},
    {R"(
stream Q18 = Bid
    .partition_by(bidder, auction)
    .window(1d, align: true)
    .aggregate(auction: last(auction), bidder: last(bidder), price: last(price), channel: last(channel),
               url: last(url), date_time: last(date_time), extra: last(extra))
    .emit(auction: auction, bidder: bidder, price: price, channel: channel, url: url, date_time: date_time,
          extra: extra)
)",
     "Q18"},
};

std::vector<Event> auction_events(std::uint32_t seed = 1) {
  std::mt19937 random(seed);
  const auto below = [&](std::uint32_t end) { return static_cast<std::int64_t>(random() % end); };
  std::vector<Event> events;
  for (std::int64_t n = 0; n < 2000; ++n) {
    const std::int64_t time = 86'300'000 + n * 100 - (below(20) == 0 ? below(15'000) : 0);
    Event event{.type = n % 10 == 0 ? "Person" : n % 10 < 3 ? "Auction" : "Bid", .time_ms = time, .fields = {}};
    for (const char* id : {"id", "seller", "auction", "bidder"}) event.fields[id] = Value::integer(n / 50 + below(20));
    for (const char* text : {"name", "city", "channel", "url", "extra"})
      event.fields[text] = Value::text(fmt::format("{} number {}", text, n));
    event.fields["state"] = Value::text(below(2) == 0 ? "OR" : "WA");
    event.fields["category"] = Value::integer(10 + below(2));
    event.fields["price"] = Value::integer(below(2'000'000));
    event.fields["date_time"] = Value::integer(time);
    events.push_back(std::move(event));
  }
  return events;
}

TEST(PartitionTasks, run_the_keyed_nexmark_queries) {
  const std::vector<Event> events = auction_events();
  for (const auto& [program, in_tasks] : nexmark_queries) {
    SCOPED_TRACE(program);
    const PlanPtr plan = compile(program);
    const plan::TaskSplit split = plan::task_split(*plan);
    ASSERT_EQ(split.regions.size(), 1U);
    std::vector<std::string> names;
    names.reserve(plan->stages.size());
    for (const plan::TaskStage& stage : split.regions.front().stages) names.push_back(plan->stages[stage.rank].name);
    EXPECT_EQ(fmt::format("{}", fmt::join(names, " ")), in_tasks);
    const auto is_result = [](const std::string& line) { return line.starts_with('Q'); };
    EXPECT_GT(std::ranges::count_if(expect_one_process(plan, events, 200), is_result), 50);
  }
}

constexpr const char* counting =
    "var least = 0\n"
    "stream S = A .partition_by(k) .window(1m, align: true) .aggregate(n: count()) .where(n > least) .emit()\n";

/// One epoch with an event every millisecond. Half of them have the key 0.
struct SkewedRun {
  explicit SkewedRun(std::uint32_t tasks, std::int64_t events = 20'000)
      : running(program, {.partitions = tasks, .task_linker = &linker}, sink) {
    data::EpochBuilder builder(program->projection);
    for (std::int64_t n = 0; n < events; ++n)
      add_event(builder, {.type = "A", .time_ms = n, .fields = {{"k", Value::integer(n % 2 * n % 2000)}}});
    running.feed(builder.finish());
  }
  PlanPtr program = compile(counting);
  FailingLinker linker;
  HostTranscript sink;
  engine::Engine running;
};

TEST(PartitionTasks, report_skew_and_the_wake_up_time_without_a_request) {
  SkewedRun four(4);
  const engine::Statistics statistics = four.running.statistics();
  EXPECT_EQ(four.running.wakes_at(), EventTime{60 * ns_per_s});
  EXPECT_EQ(four.linker.requests, 4U);
  EXPECT_EQ(statistics.streams.front().state.keys, 1001U);
  std::uint64_t events = 0, bytes = 0;
  for (const engine::TaskStatistics& task : statistics.tasks) {
    events += task.events;
    bytes += task.state_bytes;
  }
  EXPECT_EQ(events, 20'000U);
  EXPECT_EQ(bytes, statistics.streams.front().state.bytes);
  const auto [key, count] = std::ranges::max(statistics.tasks, {}, &engine::TaskStatistics::events).top_keys.front();
  EXPECT_EQ(key, "0");
  EXPECT_NEAR(count, 10'000, 1'500);
}

TEST(PartitionTasks, receive_the_same_amount_of_data_at_any_count) {
  EXPECT_LT(SkewedRun(16).linker.request_bytes, SkewedRun(2).linker.request_bytes * 11 / 10);
}

TEST(PartitionTasks, a_repeated_save_uses_no_links) {
  SkewedRun four(4, 100);
  ASSERT_FALSE(four.running.save().empty());
  const std::size_t requests = four.linker.requests;
  engine::Engine single(four.program, {}, four.sink);
  ASSERT_TRUE(single.load(four.running.save()).ok());
  EXPECT_EQ(four.linker.requests, requests);
  single.finish();
  EXPECT_EQ(four.sink.lines.size(), 51U);
}

TEST(PartitionTasks, follow_variables_and_reloads) {
  for (const bool reloads : {false, true}) {
    SkewedRun four(4, 100);
    ASSERT_TRUE(four.running.set_variable("least", Value::integer(1)).ok());
    ASSERT_TRUE(!reloads ||
                four.running.reload(compile(std::string(counting) + "stream T = S .limit(5) .emit()")).ok());
    four.running.finish();
    EXPECT_EQ(four.sink.lines.size(), reloads ? 2U : 1U);
  }
}

TEST(PartitionTasks, reject_other_plans_versions_and_truncated_requests) {
  const SkewedRun two(2, 10);
  engine::TaskSpec spec = two.linker.last_spec;
  spec.plan = compile(counting);
  const std::string& request = two.linker.last_request;
  for (std::size_t size = 0; size <= request.size(); ++size)
    EXPECT_EQ(PartitionTask::open(spec, {}).value()->handle(request.substr(0, size)).ok(), size == request.size());
  EXPECT_FALSE(PartitionTask::open(spec, request).ok());
  spec.plan = compile("stream S = A .distinct(k) .emit()");
  EXPECT_EQ(PartitionTask::open(spec, {}).error().code(), ErrorCode::version_mismatch);
  spec = two.linker.last_spec;
  ++spec.settings.front();
  EXPECT_EQ(PartitionTask::open(spec, {}).error().code(), ErrorCode::version_mismatch);
}

using Damage = decltype(FailingLinker::damage);

Damage edited(void (*edit)(runtime::TaskReply&)) {
  return [edit](const std::string& bytes) -> Result<std::string> {
    runtime::WireNames names;
    runtime::TaskReply reply = runtime::decode_reply(bytes, names).value();
    edit(reply);
    return runtime::encode(std::move(reply));
  };
}

Result<std::string> lost_task(const std::string& /*bytes*/) { return Error(ErrorCode::io, "unreadable"); }
Result<std::string> truncated_reply(const std::string& bytes) { return bytes.substr(0, 2); }

void expect_task_failure(const Result<void>& checked) {
  ASSERT_FALSE(checked.ok());
  EXPECT_EQ(checked.error().code(), ErrorCode::unavailable);
  EXPECT_TRUE(runtime::mentions_task_failure(checked.error().message()));
}

TEST(PartitionTasks, an_invalid_reply_discards_the_epoch_and_fails_the_engine) {
  using Reply = runtime::TaskReply;
  for (const Damage& damage : std::vector<Damage>{
           lost_task,
           truncated_reply,
           edited([](Reply& reply) { ++reply.positions; }),
           edited([](Reply& reply) { reply.regions.clear(); }),
           edited([](Reply& reply) { reply.regions[0].waits_at = 0; }),
           edited([](Reply& reply) { reply.regions[0].stages.clear(); }),
           edited([](Reply& reply) { reply.regions[0].stages[0].operators.clear(); }),
           edited([](Reply& reply) { reply.regions[0].stages[0].counts.operators.clear(); }),
           edited([](Reply& reply) { reply.regions[0].stages[0].effects.chunks().at(0).stage = 99; }),
           edited([](Reply& reply) { reply.regions[0].trace.moments.push_back({.moment = {.rank = 99}}); }),
           edited([](Reply& reply) { reply.stage_rows.emplace_back(); }),
       }) {
    SkewedRun two(2, 100);
    const std::string checkpoint = two.running.save();
    data::EpochBuilder builder(two.program->projection);
    builder.resume(two.running.next_position(), two.running.clock());
    add_event(builder, {.type = "A", .time_ms = 120'000, .fields = {{"k", Value::integer(0)}}});
    const data::Epoch closing = builder.finish();
    two.linker.damage = damage;
    two.running.feed(closing);
    expect_task_failure(two.running.check());
    two.linker.damage = nullptr;
    two.running.feed(closing);
    two.running.finish();
    EXPECT_EQ(two.running.next_position(), 100U);
    EXPECT_TRUE(two.sink.lines.empty());

    engine::Engine recovered(two.program, {.partitions = 2, .task_linker = &two.linker}, two.sink);
    ASSERT_TRUE(recovered.load(checkpoint).ok());
    recovered.feed(closing);
    EXPECT_EQ(two.sink.lines.size(), 51U);
  }
}

TEST(PartitionTasks, an_invalid_reply_fails_a_save_and_a_load) {
  const Damage incomplete = edited([](runtime::TaskReply& reply) {
    reply.states.clear();
    reply.regions.clear();
  });
  const std::string checkpoint = SkewedRun(2, 100).running.save();
  for (const Damage& damage : std::vector<Damage>{lost_task, truncated_reply, incomplete}) {
    SkewedRun two(2, 100);
    two.linker.damage = damage;
    const std::string partial = two.running.save();
    expect_task_failure(two.running.check());
    EXPECT_FALSE(engine::Engine(two.program, {}, two.sink).load(partial).ok());
    engine::Engine loading(two.program, {.partitions = 2, .task_linker = &two.linker}, two.sink);
    EXPECT_FALSE(loading.load(checkpoint).ok());
    expect_task_failure(loading.check());
  }
}

TEST(TaskSplit, refusals_name_the_cause) {
  EXPECT_TRUE(plan::check_task_split(*compile(counting), "k").ok());
  EXPECT_TRUE(plan::check_task_split(*compile("stream S = A .where(v > 1) .emit()"), "k").ok());
  EXPECT_NE(plan::check_task_split(*compile(counting), "j").error().message().find("A by k"), std::string::npos);
  const PlanPtr global = compile("stream S = A .where(v > 1)\nstream T = S .limit(3) .emit()");
  const std::string message = plan::check_task_split(*global, "").error().message();
  EXPECT_NE(message.find("`.limit(3)` of T"), std::string::npos) << message;
  EXPECT_NE(message.find("per:"), std::string::npos) << message;
}

/// How many of 150,000 keys `.distinct` evicts.
std::uint64_t evicted_keys(const engine::EngineOptions& options) {
  HostTranscript sink;
  const PlanPtr plan = compile("stream New = A .distinct(k) .where(k < 0) .emit(k: k)");
  engine::Engine engine(plan, options, sink);
  data::EpochBuilder builder(plan->projection);
  for (std::int64_t i = 0; i < 150'000; ++i) {
    data::TypeBuilder& type = builder.type("A");
    type.field("k")->value(type.row(), Value::integer(i));
    builder.end_event(type, EventTime{i});
    if (builder.positions() == 1'000) engine.feed(builder.finish());
  }
  EXPECT_EQ(engine.statistics().tasks.size(), options.partitions > 1 ? options.partitions : 0);
  return engine.statistics().streams.back().counters.at(static_cast<std::size_t>(catalog::Counter::forgotten_key));
}

TEST(PartitionTasks, share_the_memory_budget_and_the_guaranteed_keys) {
  // An int key counts as 48 bytes, and 100,000 keys are guaranteed.
  for (const auto& [budget, stored] : {std::pair(48U * 120'000, 120'000U), std::pair(1U, 100'000U)}) {
    for (const std::uint32_t tasks : {1U, 8U}) {
      const engine::EngineOptions options{.memory_budget = budget, .partitions = tasks};
      EXPECT_EQ(evicted_keys(options), 150'000 - stored);
    }
  }
}

}  // namespace
}  // namespace varpulis::partition_tasks_test
