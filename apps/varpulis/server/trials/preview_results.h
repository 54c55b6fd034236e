#pragma once
// The output of a sandbox run, with the alerts that a deployment would store for it.
#include "apps/varpulis/server/trials/trial_program.h"
#include "hosting/alert_collector.h"
#include "hosting/alert_queue.h"
#include "server/alert_json.h"

namespace varpulis::app {

/// Takes the place of the alert store: counts all alerts, and lists the first ones.
class PreviewStore final : public hosting::AlertOutlet {
 public:
  explicit PreviewStore(std::uint64_t listed_max) : listed_max_(listed_max) {}

  void add(hosting::Alerts alerts) override {
    for (const hosting::Alert& alert : alerts.list) {
      ++count;
      if (count > listed_max_ || bytes_ > TrialResults::bytes_max) continue;
      JsonObject head = JsonObject().set("rule", alert.rule).set("timestamp", format_time(EventTime{alert.time}));
      if (!alert.key.empty()) head.set("key", alert.key);
      const std::string json = server::joined_objects(head.text(), alert.summary);
      bytes_ += json.size();
      listed.add_json(json);
    }
    count += alerts.missed;
  }
  void flush() override {}
  [[nodiscard]] const hosting::AlertQueue& queue() const override { return queue_; }
  [[nodiscard]] std::shared_ptr<hosting::AlertCache> cache() const override { return cache_; }

  JsonList listed;
  std::uint64_t count = 0;

 private:
  const std::uint64_t listed_max_;
  std::size_t bytes_ = 0;
  hosting::AlertQueue queue_;
  std::shared_ptr<hosting::AlertCache> cache_ = std::make_shared<hosting::AlertCache>();
};

/// Uses the collector of deployed pipelines, so that both agree on what an alert is.
class PreviewResults final : public TrialResults, public catalog::AlertLifecycleObserver {
 public:
  PreviewResults(std::uint64_t listed_max, std::size_t result_bytes_max)
      : TrialResults(listed_max, result_bytes_max), store_(listed_max) {}

  [[nodiscard]] hosting::AlertCollector& collector() { return collector_; }
  [[nodiscard]] const PreviewStore& store() const { return store_; }

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    collector_.take(rows, begin, begin + count, std::nullopt);
    TrialResults::output(rows, begin, count);
  }
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override {
    collector_.take(rows, begin, begin + count, sink);
  }
  void match(const catalog::MatchRecord& record) override { collector_.match(record); }
  void alert_lifecycle(std::string_view stream, const catalog::AlertLifecycle& lifecycle,
                       std::string_view message) override {
    if (lifecycle.resolves) collector_.alert(stream, next_alert(), lifecycle, message);
    else next_lifecycle_ = lifecycle;
  }
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override {
    collector_.alert(stream, next_alert(), std::exchange(next_lifecycle_, {}), message);
    TrialResults::alert(stream, message, webhook);
  }
  void end_epoch(const engine::HandedOut& /*so_far*/) override { collector_.end_epoch(); }

 private:
  /// Only silences and backpressure depend on the time, and a preview has neither.
  struct StoppedClock final : Clock {
    [[nodiscard]] std::int64_t now() override { return 0; }
    [[nodiscard]] std::int64_t date() override { return 0; }
    [[nodiscard]] bool wait_until(std::int64_t /*moment*/) override { return false; }
  };

  StoppedClock clock_;
  PreviewStore store_;
  hosting::AlertCollector collector_{{}, {.outlet = store_, .clock = clock_, .needs_details = false}};
  catalog::AlertLifecycle next_lifecycle_;
};

}  // namespace varpulis::app
