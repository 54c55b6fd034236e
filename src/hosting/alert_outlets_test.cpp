// Hosted pipelines with an alert store that acknowledges only when the test says so.
#include "hosting/alert_outlets.h"

#include <future>
#include <thread>

#include <gtest/gtest.h>

#include "base/testing/folder.h"
#include "engine/compile.h"
#include "formats/register.h"
#include "functions/register.h"
#include "hosting/alert_queue.h"
#include "hosting/host.h"
#include "ops/register.h"

namespace varpulis::hosting {
namespace {

class ManualStore final : public AlertOutlet {
 public:
  explicit ManualStore(const AlertQueue::Limits& limits) : queue_(limits) {}

  void add(Alerts alerts) override { queue_.add(std::move(alerts)); }
  void flush() override {}
  [[nodiscard]] const AlertQueue& queue() const override { return queue_; }
  [[nodiscard]] std::shared_ptr<AlertCache> cache() const override { return cache_; }

  /// Acknowledges all alerts, and returns their keys. That of a silenced alert is in parentheses.
  std::string receive() {
    std::string keys;
    for (const Alerts& batch : queue_.take(SIZE_MAX)) {
      for (const Alert& alert : batch.list) keys += alert.is_silenced ? "(" + alert.key + ")" : alert.key;
    }
    queue_.acknowledge();
    return keys;
  }
  void silence(const std::vector<Silence>& silences) { cache_->update({}, {.silences = silences}, 0); }

 private:
  AlertQueue queue_;
  const std::shared_ptr<AlertCache> cache_ = std::make_shared<AlertCache>();
};

class CountingClock final : public Clock {
 public:
  [[nodiscard]] std::int64_t now() override { return ++ticks_ * 100'000; }
  [[nodiscard]] std::int64_t date() override { return day * ns_per_day; }
  [[nodiscard]] bool wait_until(std::int64_t /*moment*/) override { return true; }

  std::atomic<std::int64_t> day = 1;

 private:
  std::atomic<std::int64_t> ticks_ = 0;
};

class AlertsOfPipeline : public ::testing::Test {
 public:
  AlertsOfPipeline() {
    ops::register_operators(catalog);
    functions::register_functions(catalog);
    formats::register_formats(catalog);
  }

  /// Starts a new process, as after a crash.
  void start(const std::vector<Silence>& silences = {}, const AlertQueue::Limits& limits = {}) {
    program.reset();
    host.reset();
    store.emplace(limits).silence(silences);
    Host::Options options{.folder = folder / "state", .checkpoint_interval = 1000 * ns_per_day, .alerts = &*store};
    host = Host::open(catalog, clock, std::move(options)).value();
    resume();
  }
  void resume() {
    const auto plan = engine::compile("main.vpl", "stream Hot = T .alert(key: k)", catalog, {}).plan;
    program = host->start("owner", "a", "hot", 1, plan).value();
    std::promise<bool> started;
    program->when_started([&started](const Result<void>& result) { started.set_value(result.ok()); });
    ASSERT_TRUE(started.get_future().get());
  }
  void pause() {
    std::promise<bool> closed;
    program->close([&closed](const Result<void>& result) { closed.set_value(result.ok()); });
    ASSERT_TRUE(closed.get_future().get());
    host->end("a");
  }
  std::future<bool> begin_to_send(char key) {
    const auto answer = std::make_shared<std::promise<bool>>();
    const std::string event = fmt::format(R"({{"event_type": "T", "k": "{}"}})", key);
    program->take({event}, [answer](const Result<Taken>& taken) { answer->set_value(taken.ok()); });
    return answer->get_future();
  }
  void send(std::string_view keys) {
    for (const char key : keys) ASSERT_TRUE(begin_to_send(key).get());
  }
  static std::vector<Silence> silence_of(std::string key) {
    return {{.tenant = "owner", .rule = "Hot", .key = std::move(key), .expires_at = 2 * ns_per_day}};
  }

  catalog::Catalog catalog;
  CountingClock clock;
  TestFolder folder;
  std::optional<ManualStore> store;
  std::unique_ptr<Host> host;
  std::shared_ptr<Program> program;
};

TEST_F(AlertsOfPipeline, a_checkpoint_has_those_that_are_not_acknowledged) {
  start();
  send("ab");
  EXPECT_EQ(store->receive(), "ab");
  send("cd");
  pause();
  EXPECT_EQ(program->undelivered().size(), 1U);
  start();
  send("e");
  EXPECT_EQ(store->receive(), "cde");
  pause();
  EXPECT_TRUE(program->undelivered().empty());
  start();
  EXPECT_EQ(store->receive(), "");
}

TEST_F(AlertsOfPipeline, a_pause_does_not_repeat_those_that_are_still_queued) {
  start();
  send("ab");
  for (int pauses = 0; pauses < 3; ++pauses) {
    pause();
    resume();
  }
  EXPECT_EQ(store->receive(), "ab");
}

TEST_F(AlertsOfPipeline, a_full_queue_holds_the_pipeline_and_is_reported) {
  start({}, {.pipeline_bytes = 1, .total_bytes = 1, .reserved_bytes = 1});
  send("a");
  std::future<bool> held = begin_to_send('b');
  for (int steps = 0; steps < 10; ++steps) {
    std::promise<void> has_run;
    program->between_steps([&has_run] { has_run.set_value(); });
    has_run.get_future().wait();
  }
  EXPECT_EQ(program->events(), 1U);
  EXPECT_NE(program->stall().message.find("waits for the alert store"), std::string::npos);
  EXPECT_EQ(store->receive(), "a");
  program->wake();
  EXPECT_TRUE(held.get());
  EXPECT_EQ(store->receive(), "b");
}

TEST_F(AlertsOfPipeline, recovery_applies_the_silences_that_were_active) {
  start();
  send("ab");
  store->silence(silence_of("a"));
  send("ab");
  store->silence(silence_of("b"));
  send("ab");
  clock.day = 2;  // it expires
  send("ab");
  const std::string decisions = "ab(a)ba(b)ab";
  EXPECT_EQ(store->receive(), decisions);
  clock.day = 1;
  start(silence_of(""));
  send("c");
  EXPECT_EQ(store->receive(), decisions + "(c)");
  start();
  EXPECT_EQ(store->receive(), decisions + "(c)");
}

TEST_F(AlertsOfPipeline, a_checkpoint_has_the_silences_that_apply_after_it) {
  start(silence_of("a"));
  send("ab");
  EXPECT_EQ(store->receive(), "(a)b");
  pause();
  resume();
  send("ab");
  start();
  send("a");
  EXPECT_EQ(store->receive(), "(a)ba");
}

}  // namespace
}  // namespace varpulis::hosting
