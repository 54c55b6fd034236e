#include "live/alert_port.h"

#include <gtest/gtest.h>

#include "live/testing/clock.h"

namespace varpulis::live {
namespace {

using catalog::SinkAnswer;
using testing::TestClock;

/// What the other side does, for the test to change. Records are the numbers of rows.
struct OtherSide {
  std::size_t room = SIZE_MAX;  // records that the sink takes, answered or not
  bool answers = true;
  std::string got;
  std::vector<std::string> refuses;
};

class Sending final : public catalog::Sink {
 public:
  explicit Sending(OtherSide& side) : side_(side) {}
  void encode(const data::Rows&, std::size_t begin, std::size_t count, std::string& lines) override {
    for (std::size_t i = begin; i < begin + count; ++i) lines += fmt::format("{}\n", i);
  }
  Result<SinkAnswer> write(const catalog::SinkRecords& records) override {
    std::string_view rest = records.lines;
    std::size_t taken = 0;
    for (; taken < records.count && queue_.size() < side_.room; ++taken) {
      queue_.emplace_back(rest.substr(0, rest.find('\n')));
      rest.remove_prefix(rest.find('\n') + 1);
    }
    return SinkAnswer{.outcome = taken < records.count ? SinkAnswer::Outcome::try_again : SinkAnswer::Outcome::done, .taken = taken};
  }
  Result<std::uint64_t> make_durable() override {
    for (; side_.answers && !queue_.empty(); queue_.erase(queue_.begin()), ++done_) {
      const bool is_refused = std::ranges::find(side_.refuses, queue_.front()) != side_.refuses.end();
      if (is_refused) refusals_.push_back({.record = queue_.front(), .cause = "no"});
      else side_.got += queue_.front() + " ";
    }
    return done_;
  }
  [[nodiscard]] bool delivers_later() const override { return true; }
  [[nodiscard]] std::string state() const override { return side_.answers ? "" : "nobody is there"; }
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() override { return std::exchange(refusals_, {}); }

 private:
  OtherSide& side_;
  std::vector<std::string> queue_;
  std::uint64_t done_ = 0;
  std::vector<catalog::Refusal> refusals_;
};

class AlertPorts : public ::testing::Test {
 protected:
  [[nodiscard]] std::unique_ptr<AlertPort> port() {
    return std::make_unique<AlertPort>("Phone", std::make_unique<Sending>(side_), clock_, catalog::SinkHost{.show = nullptr, .tell = [this](std::string_view text) { told_ += text; }});
  }
  TestClock clock_;
  OtherSide side_;
  std::string told_;
};

TEST_F(AlertPorts, never_wait_and_keep_the_order) {
  side_ = {.room = 2, .answers = false, .got = {}, .refuses = {}};
  const auto port = this->port();
  port->add({}, 0, 3);
  ASSERT_TRUE(port->settle().value());
  port->add({}, 3, 1);
  EXPECT_EQ(clock_.now(), 0);
  EXPECT_EQ(port->unsent(), "0\n1\n2\n3\n");
  side_.answers = true;
  ASSERT_TRUE(port->flush().ok());
  ASSERT_TRUE(port->flush().ok());
  EXPECT_EQ(side_.got, "0 1 2 3 ");
  EXPECT_EQ(port->unsent(), "");
  EXPECT_EQ(port->statistics().sent, 4U);
}

TEST_F(AlertPorts, take_up_what_an_earlier_run_did_not_send) {
  side_.answers = false;
  const auto before = port();
  before->add({}, 0, 2);
  const std::string unsent = before->unsent();
  before->give_up(true);
  EXPECT_EQ(before->losses(),
            std::vector<std::string>{
                "2 alerts for Phone wait in the checkpoint, and the next run will send them: nobody is there"});
  side_.answers = true;
  const auto after = port();
  after->take_up(unsent);
  after->add({}, 2, 1);
  ASSERT_TRUE(after->deliver().ok());
  EXPECT_EQ(side_.got, "0 1 2 ");
  EXPECT_TRUE(after->losses().empty());
}

TEST_F(AlertPorts, count_what_is_refused) {
  side_.refuses = {"1"};
  const auto port = this->port();
  port->add({}, 0, 3);
  ASSERT_TRUE(port->flush().ok());
  EXPECT_EQ(side_.got, "0 2 ");
  EXPECT_EQ(port->losses(), std::vector<std::string>{"1 alert could not be delivered to Phone: no"});
  const SinkStatistics statistics = port->statistics();
  EXPECT_EQ(std::make_tuple(statistics.sent, statistics.refused, statistics.waiting), std::make_tuple(2U, 1U, 0U));
}

TEST_F(AlertPorts, give_up_when_the_program_has_ended_and_nobody_comes) {
  side_.answers = false;
  const auto port = this->port();
  port->add({}, 0, 1);
  ASSERT_TRUE(port->deliver().ok());
  EXPECT_GE(clock_.now(), AlertPort::patience);
  EXPECT_LT(clock_.now(), AlertPort::patience + ns_per_s);
  EXPECT_EQ(told_, "Phone: 1 alert awaiting delivery while the pipeline continues: nobody is there");
  port->give_up(false);
  EXPECT_EQ(port->losses(),
            std::vector<std::string>{
                "1 alert could not be delivered to Phone: the pipeline stopped before delivery: nobody is there"});
}

}  // namespace
}  // namespace varpulis::live
