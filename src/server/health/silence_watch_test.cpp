#include "server/health/silence_watch.h"

#include <gtest/gtest.h>

#include "cluster/wire.h"

namespace varpulis::server {
namespace {

class SilentSources : public ::testing::Test {
 protected:
  SilentSources() {
    plan_->stages.emplace_back().input_types = {"A"};
    numbers_.plan = plan_;
    numbers_.input.connectors.emplace_back();  // the HTTP API
  }

  void subscribe(const std::string& type, std::uint64_t expected_s = 0) {
    sema::BoundSource& source = plan_->sources.emplace_back();
    source.event = type;
    source.connector = "Bus";
    if (expected_s > 0)
      source.parameters.emplace_back("expect_every", data::Value::duration(expected_s * 1'000'000'000));
    if (plan_->sources.size() == 1) numbers_.input.connectors.emplace_back().name = "Bus";
  }

  void receive(int messages, std::int64_t every_s) {
    for (int i = 0; i < messages; ++i) {
      numbers_.input.connectors.back().last_message = date_ += every_s * ns_per_s;
      ++numbers_.input.connectors.back().messages;
      ++numbers_.measured.events["A"];
      watch_.observe(numbers_, date_);
    }
  }

  std::string after(std::int64_t seconds) {
    watch_.observe(numbers_, date_ += seconds * ns_per_s);
    std::vector<HealthIssue> issues;
    watch_.add_issues(issues, date_);
    std::string text;
    for (const HealthIssue& each : issues)
      text += fmt::format("{} {}/{}", name(each.level), each.cause.connector, each.event_type);
    return text;
  }

  void reload() { watch_ = cluster::wire_value<SilenceWatch>(cluster::wire_bytes(watch_)).value(); }
  void restart() {
    reload();
    numbers_.input.connectors.back().messages = 0;
    numbers_.input.connectors.back().last_message = 0;
    numbers_.measured.events.clear();
  }

  std::shared_ptr<plan::Plan> plan_ = std::make_shared<plan::Plan>();
  hosting::Numbers numbers_;
  SilenceWatch watch_;
  std::int64_t date_ = 1'700'000'000 * ns_per_s;
};

TEST_F(SilentSources, expect_every_applies_from_the_start_and_overrides_the_history) {
  subscribe("A", 600);
  EXPECT_EQ(after(0), "");
  EXPECT_EQ(after(601), "warning Bus/");
  receive(50, 1);
  EXPECT_EQ(after(600), "");
  EXPECT_EQ(after(1), "warning Bus/");
}

TEST_F(SilentSources, the_time_for_which_input_is_unread_is_not_silence) {
  subscribe("A", 10);
  receive(1, 1);
  numbers_.input.behind_ns = 55 * ns_per_s;
  EXPECT_EQ(after(60), "");
  EXPECT_EQ(after(6), "warning Bus/");

  numbers_.input.behind_ns = 0;
  numbers_.sinks.push_back({.connector = "Out", .waits_ns = 60 * ns_per_s, .state = {}});
  EXPECT_EQ(after(0), "warning Bus/");
  numbers_.input.connectors.back().lags["orders/0"] = 7;
  EXPECT_EQ(after(0), "");
}

TEST_F(SilentSources, the_limit_is_four_usual_pauses) {
  receive(9, 60);
  EXPECT_EQ(after(240), "");
  EXPECT_EQ(after(1), "warning /");
}

TEST_F(SilentSources, one_outage_is_not_learned_but_a_recurring_pause_is_until_it_expires) {
  receive(20, 1);
  receive(1, 3600);
  EXPECT_EQ(after(20), "");
  EXPECT_EQ(after(1), "warning /");
  receive(1, 3600);
  EXPECT_EQ(after(3600), "");
  receive(2 * 24 * 60, 60);
  EXPECT_EQ(after(241), "warning /");
}

TEST_F(SilentSources, are_unknown_without_a_history) {
  EXPECT_EQ(after(0), "");
  EXPECT_EQ(after(21), "unknown /");
  receive(1, 1);
  EXPECT_EQ(after(300), "");
  EXPECT_EQ(after(1), "unknown /");
}

TEST_F(SilentSources, a_busy_event_type_does_not_hide_another) {
  subscribe("A");
  subscribe("B", 10);
  receive(12, 1);
  EXPECT_EQ(after(0), "warning Bus/B");
  EXPECT_EQ(after(60), "warning Bus/");
}

TEST_F(SilentSources, a_new_leader_sees_the_silence_so_far) {
  subscribe("A", 10);
  receive(1, 1);
  watch_ = SilenceWatch();
  EXPECT_EQ(after(11), "warning Bus/");
}

TEST_F(SilentSources, a_restart_keeps_the_limit_and_the_last_arrival) {
  receive(9, 60);
  restart();
  EXPECT_EQ(after(240), "");
  EXPECT_EQ(after(1), "warning /");
  receive(1, 1);
  EXPECT_EQ(after(0), "");
}

TEST_F(SilentSources, downtime_is_not_learned) {
  receive(9, 1);
  for (int outage = 0; outage < 2; ++outage) {
    restart();
    receive(1, 3600);
  }
  EXPECT_EQ(after(20), "");
  EXPECT_EQ(after(1), "warning /");
}

TEST_F(SilentSources, replayed_events_are_not_arrivals) {
  subscribe("A");
  subscribe("B", 10);
  receive(12, 1);
  restart();
  for (int step = 0; step < 2; ++step) {
    ++numbers_.measured.events["B"];
    EXPECT_EQ(after(0), "warning Bus/B");
  }
  receive(1, 1);
  EXPECT_EQ(after(0), "warning Bus/B");
}

TEST_F(SilentSources, a_new_leader_sees_arrivals_since_the_last_save) {
  receive(9, 60);
  reload();
  ++numbers_.input.connectors.back().messages;
  numbers_.input.connectors.back().last_message = date_ += 100 * ns_per_s;
  EXPECT_EQ(after(240), "");
  EXPECT_EQ(after(1), "warning /");
}

TEST_F(SilentSources, a_timer_needs_no_input) {
  plan_->timers.push_back({.type = "A"});
  EXPECT_EQ(after(0), "");
  EXPECT_EQ(after(3600), "");
}

}  // namespace
}  // namespace varpulis::server
