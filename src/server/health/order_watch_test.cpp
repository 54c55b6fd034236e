#include "server/health/order_watch.h"

#include <gmock/gmock.h>

#include "live/source_report.h"
#include "server/overview.h"
#include "server/partitions/task_answers.h"

namespace varpulis::server {
namespace {

class InputOrder : public ::testing::Test {
 protected:
  InputOrder() {
    source_.name = "Bus";
    source_.splits = {{.name = "in/0"}, {.name = "in/1", .state = catalog::SplitState::behind}};
  }

  std::string at(std::int64_t second) {
    const std::int64_t now = second * ns_per_s;
    watch_.observe(numbers_, now);
    std::vector<HealthIssue> issues;
    watch_.add_issues(issues, numbers_, now);
    const Judgement judgement = judge({.name = "rules",
                                       .state = hosting::Status::State::running,
                                       .failure = {},
                                       .numbers = &numbers_,
                                       .input_issues = issues},
                                      now);
    std::string text;
    for (const HealthIssue& each : judgement.issues)
      text += fmt::format("{}({}){};", each.cause.code.name(), each.split, each.is_wait_expired ? " expired" : "");
    return text;
  }

  hosting::Numbers numbers_;
  live::IntakeStatistics::Connector& source_ = numbers_.input.connectors.emplace_back();
  OrderWatch watch_;
};

TEST_F(InputOrder, a_blocking_split_is_one_issue) {
  live::SplitStatus& split = source_.splits[1];
  split.blocking_ns = 4 * ns_per_s;
  EXPECT_EQ(at(10), "");
  split.blocking_ns = numbers_.input.behind_ns = 5 * ns_per_s;
  EXPECT_EQ(at(11), "source_stalled(in/1);");
  split.state = catalog::SplitState::unreachable;
  EXPECT_EQ(at(12), "source_unreachable(in/1);");
  split.blocking_ns = numbers_.input.behind_ns = 0;
  split.is_wait_expired = true;
  EXPECT_EQ(at(13), "source_unreachable(in/1) expired;");
  source_.is_connected = false;
  EXPECT_EQ(at(14), "source_unreachable() expired;");
}

TEST_F(InputOrder, an_overflow_is_reported_for_a_minute) {
  source_.overflows = 1;
  EXPECT_EQ(at(0), "merge_overflow();");
  EXPECT_EQ(at(60), "");
  source_.overflows = 2;
  EXPECT_EQ(at(61), "merge_overflow();");
}

TEST_F(InputOrder, a_shortened_list_keeps_the_blocking_split) {
  source_.splits[0].lag = 100;
  source_.splits[1].blocking_ns = 1;
  EXPECT_THAT(live::reported_splits(source_.splits, 1), ::testing::ElementsAre(&source_.splits[1]));
}

TEST_F(InputOrder, tasks_are_combined) {
  numbers_.quality.push_back({.connector = "Bus", .recent = {.events = 1, .delay_ns = 7}, .unread = 4});
  hosting::Numbers task = numbers_;
  task.quality[0] = {.connector = "Bus", .recent = {.events = 2, .delay_ns = 5}, .is_read = true};
  task.input.connectors[0].splits = {{.name = "in/2", .blocking_ns = ns_per_minute}};
  add_task_answer(numbers_, task);
  EXPECT_EQ(at(0), "source_stalled(in/2);out_of_order();");
  EXPECT_EQ(source_.splits.size(), 3U);
  EXPECT_EQ(numbers_.quality[0].recent.events, 3U);
  EXPECT_EQ(numbers_.quality[0].recent.delay_ns, 7U);
}

}  // namespace
}  // namespace varpulis::server
