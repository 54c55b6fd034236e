#include "hosting/task_input.h"

#include <gtest/gtest.h>

#include "engine/compile.h"
#include "ops/register.h"

namespace varpulis::hosting {
namespace {

class TaskInputTest : public testing::Test {
 protected:
  static constexpr std::uint32_t tasks = 4;
  static constexpr std::int64_t now = 1'700'000'000;

  TaskInputTest() {
    ops::register_operators(catalog_);
    const engine::Compilation compiled = engine::compile(
        "main.vpl", "stream Lost = Start as s -> NOT Done where k == s.k .partition_by(k) .within(1m) .emit()",
        catalog_, {});
    input_ = *TaskInput::open(
        *compiled.plan, tasks,
        [this](std::uint32_t task, const auto& elements, const auto& /*keys*/, const auto& done) {
          if (refusing_.contains(task) || (refuses_marks_ && std::ranges::all_of(elements, live::is_request_mark)))
            return done(Error(ErrorCode::limit_exceeded, "full"));
          got_[task].insert(got_[task].end(), elements.begin(), elements.end());
          if (holds_responses_) held_.emplace_back(done);
          else done(Taken());
        });
  }

  static std::string start(int key, std::int64_t second) {
    return fmt::format(R"({{"event_type": "Start", "timestamp": "{}", "k": {}}})", format_time({second * ns_per_s}),
                       key);
  }
  /// One for each key, a second apart, until `now`.
  static std::vector<std::string> starts() {
    std::vector<std::string> events;
    for (int key = 200; key >= 0; --key) events.push_back(start(key, now - key));
    return events;
  }
  Result<Taken> take(const std::vector<std::string>& events) {
    Result<Taken> response = Error(ErrorCode::internal, "no response");
    input_->take({events.begin(), events.end()}, {}, {now * ns_per_s},
                 [&](auto given) { response = std::move(given); });
    return response;
  }
  std::size_t marks_at(std::int64_t second) const {
    return std::ranges::count_if(got_, [&](const auto& each) {
      return std::ranges::count(each, live::request_mark("Start", {second * ns_per_s})) > 0;
    });
  }

  std::shared_ptr<TaskInput> input_;
  std::set<std::uint32_t> refusing_;
  bool refuses_marks_ = false;  // calls without events
  bool holds_responses_ = false;
  std::vector<TaskInput::Done> held_;
  std::array<std::vector<std::string>, tasks> got_;

 private:
  catalog::Catalog catalog_;
};

TEST_F(TaskInputTest, a_task_that_missed_its_part_gets_no_time_before_the_retry) {
  refusing_ = {2};
  EXPECT_EQ(take(starts()).error().code(), ErrorCode::unavailable);
  refusing_.clear();
  input_->send_marks();
  EXPECT_TRUE(got_[2].empty());
  ASSERT_TRUE(take(starts()));
  ASSERT_GT(got_[2].size(), 1U);
  EXPECT_TRUE(std::none_of(got_[2].begin(), got_[2].end() - 1, live::is_request_mark));
}

TEST_F(TaskInputTest, a_request_that_all_tasks_reject_keeps_its_error) {
  refusing_ = {0, 1, 2, 3};
  EXPECT_EQ(take(starts()).error().code(), ErrorCode::limit_exceeded);
}

TEST_F(TaskInputTest, quiet_tasks_get_their_marks_later_and_after_a_failure) {
  ASSERT_TRUE(take({start(1, now)}));
  refusing_ = {0, 1, 2, 3};
  input_->send_marks();
  EXPECT_EQ(marks_at(now), 0U);
  refusing_.clear();
  input_->send_marks();
  EXPECT_EQ(marks_at(now), tasks - 1);
  got_ = {};
  input_->send_marks();
  EXPECT_EQ(marks_at(now), 0U);
}

TEST_F(TaskInputTest, no_earlier_mark_follows_an_unanswered_request) {
  ASSERT_TRUE(take({start(1, now - 300)}));
  holds_responses_ = true;
  const std::vector<std::string> events = starts();
  input_->take({events.begin(), events.end()}, {}, {now * ns_per_s}, [](const auto& /*response*/) {});
  holds_responses_ = false;
  got_ = {};
  input_->send_marks();
  EXPECT_EQ(marks_at(now - 300), 0U);
  for (const TaskInput::Done& done : held_) done(Taken());
  ASSERT_TRUE(take({start(1, now + 1)}));
  input_->send_marks();
  EXPECT_EQ(marks_at(now + 1), tasks - 1);
}

TEST_F(TaskInputTest, marks_that_fail_before_their_request_is_answered_are_sent_again) {
  // After an event of a type that the plan does not read, each pause is announced to all tasks at once.
  const std::string unread = fmt::format(R"({{"event_type": "Other", "timestamp": {}}})", now - 60);
  const std::string event = start(1, now);
  refuses_marks_ = holds_responses_ = true;
  input_->take({unread, event}, {}, {now * ns_per_s}, [](const auto& /*response*/) {});
  refuses_marks_ = holds_responses_ = false;
  input_->send_marks();
  ASSERT_LT(marks_at(now), tasks - 1);
  for (const TaskInput::Done& done : held_) done(Taken());
  input_->send_marks();
  EXPECT_EQ(marks_at(now), tasks - 1);
}

TEST_F(TaskInputTest, a_clock_that_is_ahead_advances_no_task) {
  std::vector<std::string> events = starts();
  events.push_back(start(7, now + 600));
  ASSERT_TRUE(take(events));
  input_->send_marks();
  EXPECT_EQ(marks_at(now), tasks - 1);
  EXPECT_EQ(marks_at(now + 600), 0U);
}

TEST_F(TaskInputTest, bad_records_do_not_shift_the_other_events) {
  std::vector<std::string> events = starts();
  ASSERT_TRUE(take(events));
  auto expected = std::exchange(got_, {});
  const std::string bad = R"({"event_type": "Start", "k": })";
  for (const int at : {201, 100, 100, 0}) events.insert(events.begin() + at, bad);
  ASSERT_TRUE(take(events));
  std::size_t bad_count = 0;
  for (std::uint32_t task = 0; task < tasks; ++task) {
    bad_count += std::erase(got_[task], bad);
    std::erase_if(expected[task], live::is_request_mark);
  }
  EXPECT_EQ(bad_count, 4U);
  EXPECT_EQ(got_, expected);
}

}  // namespace
}  // namespace varpulis::hosting
