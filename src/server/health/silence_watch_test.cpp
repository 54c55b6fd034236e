#include "server/health/silence_watch.h"

#include <gtest/gtest.h>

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

TEST_F(SilentSources, a_timer_needs_no_input) {
  plan_->timers.push_back({.type = "A"});
  EXPECT_EQ(after(0), "");
  EXPECT_EQ(after(3600), "");
}

}  // namespace
}  // namespace varpulis::server
