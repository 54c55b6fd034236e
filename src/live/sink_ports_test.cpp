#include "live/sink_ports.h"

#include <gtest/gtest.h>

#include "live/testing/clock.h"

namespace varpulis::live {
namespace {

using catalog::SinkAnswer;
using testing::TestClock;
using Outcome = SinkAnswer::Outcome;

/// Answers as the test says, then takes everything. Records are the numbers of rows.
class Scripted final : public catalog::Sink {
 public:
  Scripted(std::vector<SinkAnswer> answers, std::string& got) : answers_(std::move(answers)), got_(got) {}
  void encode(const data::Rows&, std::size_t begin, std::size_t count, std::string& lines) override {
    for (std::size_t i = begin; i < begin + count; ++i) lines += fmt::format("{}\n", i);
  }
  Result<SinkAnswer> write(const catalog::SinkRecords& records) override {
    SinkAnswer answer;
    if (next_ < answers_.size()) answer = answers_[next_++];
    if (answer.cause == "broken") return Error(ErrorCode::io, "broken");
    std::string_view rest = records.lines;
    std::size_t takes = answer.outcome == Outcome::done ? records.count : answer.taken;
    taken_ += takes;
    for (; takes > 0; --takes) {
      got_ += rest.substr(0, rest.find('\n'));
      got_ += ' ';
      rest.remove_prefix(rest.find('\n') + 1);
    }
    return answer;
  }
  /// One more each time.
  Result<std::uint64_t> make_durable() override { return std::min(durable_++, taken_); }

 private:
  std::vector<SinkAnswer> answers_;
  std::size_t next_ = 0;
  std::string& got_;
  std::uint64_t taken_ = 0, durable_ = 0;
};

/// Takes up to five records, and has delivered as many as the test says.
class Later final : public catalog::Sink {
 public:
  void encode(const data::Rows&, std::size_t begin, std::size_t count, std::string& lines) override {
    for (std::size_t i = begin; i < begin + count; ++i) lines += fmt::format("{}\n", i);
  }
  Result<SinkAnswer> write(const catalog::SinkRecords& records) override {
    const std::size_t taken = std::min<std::size_t>(records.count, 5 - taken_);
    taken_ += taken;
    return SinkAnswer{.outcome = taken == records.count ? Outcome::done : Outcome::try_again, .taken = taken, .cause = "full"};
  }
  Result<std::uint64_t> make_durable() override { return delivered; }
  [[nodiscard]] bool delivers_later() const override { return true; }
  Result<std::string> place() override { return fmt::format("behind {}", delivered); }
  [[nodiscard]] std::size_t taken() const { return taken_; }

  std::uint64_t delivered = 0;

 private:
  std::size_t taken_ = 0;
};

TEST(SinkPort, gives_a_checkpoint_the_rows_that_have_not_arrived) {
  TestClock clock;
  auto owned = std::make_unique<Later>();
  Later& sink = *owned;
  SinkPort port("Bus", std::move(owned), 0, clock);
  port.add({}, 0, 3);
  port.add({}, 3, 4);
  EXPECT_FALSE(port.settle().value());
  EXPECT_EQ(clock.now(), 0);
  for (const std::uint64_t delivered : {0U, 2U, 3U, 4U, 5U}) {
    sink.delivered = delivered;
    EXPECT_EQ(port.unsent(), std::string("0\n1\n2\n3\n4\n5\n6\n").substr(2 * delivered));
    EXPECT_EQ(port.place_of_unsent(), fmt::format("behind {}", delivered));
  }
}

TEST(SinkPort, reports_the_age_of_the_oldest_undelivered_row) {
  TestClock clock;
  auto owned = std::make_unique<Later>();
  Later& sink = *owned;
  SinkPort port("Bus", std::move(owned), 0, clock);
  port.add({}, 0, 2);
  clock.pass(10 * ns_per_s);
  port.add({}, 2, 3);
  clock.pass(5 * ns_per_s);
  for (const auto& [delivered, seconds] : {std::pair(0U, 15), {1U, 15}, {2U, 5}, {4U, 5}, {5U, 0}}) {
    sink.delivered = delivered;
    EXPECT_EQ(port.statistics().oldest_row_ns, seconds * ns_per_s) << delivered;
  }
  port.add({}, 5, 1);  // the sink is full
  clock.pass(ns_per_s);
  EXPECT_EQ(port.statistics().oldest_row_ns, ns_per_s);
}

TEST(SinkPort, holds_rows_back_while_undelivered_ones_fill_its_share_of_memory) {
  TestClock clock;
  auto owned = std::make_unique<Later>();
  Later& sink = *owned;
  catalog::SinkHost host;
  host.buffer_bytes_max = [] { return std::size_t{4}; };  // two rows
  SinkPort port("Bus", std::move(owned), 0, clock, host);
  port.add({}, 0, 2);
  port.add({}, 2, 1);
  EXPECT_FALSE(port.settle().value());
  EXPECT_EQ(sink.taken(), 2U);
  EXPECT_EQ(port.unsent(), "0\n1\n2\n");
  sink.delivered = 2;
  clock.pass(60 * ns_per_s);
  EXPECT_FALSE(port.settle().value());
  EXPECT_EQ(sink.taken(), 3U);
}

TEST(RowAges, a_rejected_row_does_not_change_the_age_of_the_others) {
  RowAges ages;
  for (const std::int64_t row : {0, 1, 2}) ages.extend(static_cast<std::uint64_t>(row) + 1, row * ns_per_s);
  ages.remove(1);
  EXPECT_EQ(ages.age_of(0, 9 * ns_per_s), 9 * ns_per_s);
  EXPECT_EQ(ages.age_of(1, 9 * ns_per_s), 7 * ns_per_s);
  EXPECT_EQ(ages.age_of(2, 9 * ns_per_s), 0);
}

TEST(SinkPort, keeps_the_order_and_waits_longer_each_time) {
  TestClock clock;
  std::string got;
  const SinkAnswer busy{.outcome = Outcome::try_again, .taken = 0, .cause = "busy"};
  SinkPort port("Bus", std::make_unique<Scripted>(std::vector{SinkAnswer{.outcome = Outcome::try_again, .taken = 2, .cause = "busy"}, busy, busy}, got), 1000, clock);
  port.add({}, 0, 3);
  port.add({}, 3, 2);
  EXPECT_EQ(got, "");
  ASSERT_TRUE(port.flush().ok());
  EXPECT_EQ(got, "0 1 ");
  while (const std::optional<std::int64_t> retry = port.retries_at()) {
    ASSERT_TRUE(clock.wait_until(*retry));
    ASSERT_TRUE(port.flush().ok());
  }
  EXPECT_EQ(got, "0 1 2 3 4 ");
  EXPECT_EQ(clock.now(), 70'000'000);  // 10, 20 and 40 ms
  EXPECT_TRUE(port.losses().empty());
}

TEST(SinkPort, passes_over_what_is_refused_and_counts_it) {
  TestClock clock;
  std::string got;
  const SinkAnswer refusal{.outcome = Outcome::refused, .taken = 1, .cause = "too long"};
  SinkPort port("Bus", std::make_unique<Scripted>(std::vector{refusal, refusal}, got), 0, clock);
  port.add({}, 0, 6);
  EXPECT_EQ(got, "0 2 4 5 ");
  EXPECT_EQ(port.losses(), std::vector<std::string>{"2 rows were rejected by connector Bus: too long"});
}

TEST(SinkPort, waits_until_everything_is_durable) {
  TestClock clock;
  std::string got;
  SinkPort port("Bus", std::make_unique<Scripted>(std::vector<SinkAnswer>{}, got), 1000, clock);
  port.add({}, 0, 2);
  ASSERT_TRUE(port.deliver().ok());
  EXPECT_EQ(got, "0 1 ");
  EXPECT_GT(clock.now(), 0);
}

TEST(SinkPort, writes_nothing_after_a_failure_and_tells_it) {
  TestClock clock;
  std::string got;
  SinkPort port("Bus", std::make_unique<Scripted>(std::vector{SinkAnswer{}, SinkAnswer{.cause = "broken"}}, got), 0, clock);
  port.add({}, 0, 1);
  EXPECT_TRUE(port.check().ok());
  port.add({}, 1, 1);
  port.add({}, 2, 1);
  EXPECT_EQ(got, "0 ");
  EXPECT_EQ(port.check().error().message(), "broken");
  EXPECT_EQ(port.settle().error().message(), "broken");
}

TEST(SinkPort, does_not_wait_for_ever_when_the_program_is_to_stop) {
  TestClock clock;
  clock.stopped_at = ns_per_s;
  std::string got;
  SinkPort port("Bus", std::make_unique<Scripted>(std::vector<SinkAnswer>(100, {.outcome = Outcome::try_again, .taken = 0, .cause = "no route"}), got), 1000, clock);
  port.add({}, 0, 1);
  EXPECT_EQ(port.deliver().error().message(),
            "connector Bus was not ready when the pipeline was stopped: no route. Hint: check that the destination is "
            "reachable, then restart the pipeline; undelivered rows are resent only if the pipeline resumes from saved "
            "state");
}

}  // namespace
}  // namespace varpulis::live
