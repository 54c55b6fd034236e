// One engine with two tasks on one other worker: how the link reacts to each kind of failure.
#include <gmock/gmock.h>

#include "cluster/tasks/task_client.h"
#include "cluster/tasks/task_service.h"
#include "sim/process.h"
#include "sim/testing/task_workload.h"

namespace varpulis::sim {
namespace {

using ::testing::HasSubstr;

class LinkedTasks final : cluster::Link {
 public:
  explicit LinkedTasks(const std::string& remote_release = "1", std::uint64_t memory_limit = UINT64_MAX)
      : memory_({.program = memory_limit}, {.used = [] { return 0U; }, .trim = [] { return 0U; }}),
        service_(process_, memory_,
                 {.release = remote_release,
                  .compile = [](const cluster::TaskDefinition& task) { return testing::plans().of(task.source); },
                  .run = [this](std::string_view,
                                std::function<void()> work) { process_.after(work_time, std::move(work)); }}),
        client_({.scheduler = process_,
                 .link = *this,
                 .worker = "w1",
                 .process = "start",
                 .release = "1",
                 .locate = [this](const std::string&) { return address; },
                 .warn = [](std::string_view) {},
                 .log = {.bytes_min = 1024}}),
        group_(client_.group_for({.id = "p", .name = "p", .owner = "tenant", .source = source})),
        engine_(testing::plans().of(source), {.partitions = 2, .task_linker = group_.get()}, sink_),
        builder_(engine_.projection()) {}

  /// Feeds one window for each of eight keys in three epochs, and checks the sums. `fault` precedes the last epoch.
  void feed(const std::function<void()>& fault = [] {}) {
    sink_.rows.clear();
    feed_epoch(1);
    feed_epoch(10);
    fault();
    feed_epoch(100);
    std::vector<std::string> expected;
    for (int key = 1; key <= 8; ++key) expected.push_back(fmt::format("{{total: {}}}", 111 * key));
    EXPECT_EQ(sink_.rows, expected);
  }
  void idle(std::int64_t time) {
    for (; time > 0; time -= ns_per_s / 2) {
      freeze(ns_per_s / 2);
      check();
    }
  }
  /// Time passes only for the service.
  void freeze(std::int64_t time) {
    world_.timeline().run_until(time, [] { return false; });
    service_.maintain();
  }
  [[nodiscard]] std::size_t sessions() const { return service_.sessions(); }

  std::optional<cluster::TaskAddress> address = cluster::TaskAddress{.worker = "w2", .endpoint = {.url = "w2"}};
  std::int64_t work_time = ns_per_ms;
  int responses_to_break = 0;
  bool is_silent = false, lacks_task_calls = false;
  hosting::TaskHealth health;
  std::uint64_t fallbacks = 0;

 private:
  static constexpr const char* source = R"(connector O = other()
stream Sums = T .partition_by(k) .window(3) .aggregate(total: sum(v)) .emit(total: total) .to(O)
)";

  void send(const cluster::Endpoint&, std::string_view name, std::string bytes,
            cluster::Done<std::string> done) override {
    if (is_silent) return;
    if (lacks_task_calls) return done(Error(ErrorCode::unavailable, "unsupported request"));
    const bool breaks = name == cluster::RunTaskCall::name && responses_to_break > 0;
    responses_to_break -= breaks ? 1 : 0;
    EXPECT_TRUE(service_.serve(name, bytes, [breaks, done](std::string response) {
      if (breaks) done(Error(ErrorCode::io, "connection reset"));
      else done(std::move(response));
    }));
  }
  void feed_epoch(int factor) {
    for (int key = 1; key <= 8; ++key)
      engine::random_programs::add_event(
          builder_,
          {.type = "T", .fields = {{"k", data::Value::integer(key)}, {"v", data::Value::integer(factor * key)}}});
    process_.spawn([this] { engine_.feed(builder_.finish()); });
    ASSERT_TRUE(world_.timeline().run_until(ns_per_hour, [this] { return world_.timeline().fibers() == 0; }));
    check();
  }
  void check() {
    health = group_->check();
    fallbacks += health.new_fallbacks;
  }

  hosting::MemoryBudget memory_;  // outlives the jobs in the timeline
  World world_{World::Options()};
  Process process_{world_, "w1", true};
  cluster::TaskService service_;
  cluster::TaskClient client_;
  const std::shared_ptr<hosting::TaskGroup> group_;
  testing::SinkRows sink_;
  engine::Engine engine_;
  data::EpochBuilder builder_;
};

TEST(TaskLink, does_not_execute_a_retried_call_twice) {
  LinkedTasks tasks;
  tasks.feed([&] { tasks.responses_to_break = 2; });
  tasks.feed();
  EXPECT_EQ(tasks.responses_to_break, 0);
  EXPECT_EQ(tasks.fallbacks, 0U);
}

TEST(TaskLink, waits_for_a_slow_task_and_renews_an_idle_one) {
  LinkedTasks tasks;
  tasks.feed([&] { tasks.idle(5 * ns_per_minute); });
  tasks.feed([&] { tasks.work_time = 5 * ns_per_minute; });
  EXPECT_EQ(tasks.fallbacks, 0U);
  EXPECT_EQ(tasks.sessions(), 2U);
}

TEST(TaskLink, reports_a_silent_worker_and_returns_to_it) {
  LinkedTasks tasks;
  tasks.feed([&] { tasks.is_silent = true; });
  tasks.idle(2 * ns_per_minute);
  EXPECT_EQ(tasks.health.displaced, 2U);
  EXPECT_EQ(tasks.health.cause.code.name(), "task_unavailable");
  EXPECT_EQ(tasks.health.cause.worker, "w2");
  EXPECT_EQ(tasks.sessions(), 0U);
  tasks.feed([&] {
    tasks.is_silent = false;
    tasks.idle(10 * ns_per_s);
  });
  EXPECT_TRUE(tasks.health.cause.empty());
  EXPECT_EQ(tasks.sessions(), 2U);
  EXPECT_EQ(tasks.fallbacks, 2U);
}

TEST(TaskLink, rebuilds_an_expired_session) {
  LinkedTasks tasks;
  tasks.feed([&] { tasks.freeze(2 * cluster::TaskService::session_timeout); });
  EXPECT_THAT(tasks.health.cause.message, HasSubstr("expired"));
}

TEST(TaskLink, follows_its_placement_without_a_fallback) {
  LinkedTasks tasks;
  for (const std::string_view worker : {"w3", "w1", "w2"}) {
    tasks.feed([&] {
      tasks.address->worker = worker;
      tasks.idle(2 * ns_per_s);
    });
    EXPECT_EQ(tasks.sessions(), worker == "w1" ? 0U : 2U);
    EXPECT_EQ(tasks.health.displaced + tasks.fallbacks, 0U);
  }
}

TEST(TaskLink, reports_a_task_without_a_placement) {
  LinkedTasks tasks;
  tasks.address.reset();
  tasks.feed([&] { tasks.idle(5 * ns_per_s); });
  EXPECT_THAT(tasks.health.cause.message, HasSubstr("no available worker"));
}

TEST(TaskLink, does_not_use_a_worker_of_another_release) {
  for (const bool is_older : {false, true}) {
    LinkedTasks tasks("2");
    tasks.lacks_task_calls = is_older;
    tasks.feed([&] { tasks.idle(ns_per_minute); });
    EXPECT_THAT(tasks.health.cause.message, HasSubstr(is_older ? "unsupported request" : "runs release 2"));
    EXPECT_EQ(tasks.fallbacks, 2U);
  }
}

TEST(TaskLink, takes_back_a_task_that_exceeds_the_memory_of_its_worker) {
  LinkedTasks tasks("1", 1);
  tasks.feed([&] { tasks.idle(10 * ns_per_minute); });
  EXPECT_THAT(tasks.health.cause.message, HasSubstr("--max-program-memory"));
  EXPECT_LT(tasks.fallbacks, 40U) << "the attempts must back off";
}

}  // namespace
}  // namespace varpulis::sim
