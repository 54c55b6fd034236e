#include "live/fetch/fetcher.h"

#include <gtest/gtest.h>

#include "live/testing/stage_inputs.h"

namespace varpulis::live {
namespace {

class FetcherTest : public ::testing::Test {
 protected:
  void SetUp() override {
    testing::split_brokers = &brokers_;
    ASSERT_TRUE(fetcher_.open());
    fetcher_.configure(*plan_);
    ASSERT_TRUE(fetcher_.start({}, INT64_MIN));
  }
  bool deliver(const std::string& payload) {
    const catalog::SourceMessage message{.payload = payload, .topic = "t"};
    return brokers_[0].port->take({&message, 1}, {.part = "0", .text = "1"});
  }
  std::deque<MessageBatch> take() {
    std::deque<MessageBatch> batches;
    fetcher_.take(batches, SIZE_MAX);
    return batches;
  }

  std::vector<testing::SplitBroker> brokers_{1};
  testing::TestClock clock_;
  std::shared_ptr<const plan::Plan> plan_ = testing::stage_plan("");
  IntakeOptions options_{.input = {}, .waiting_bytes_max = 1'000};
  std::vector<InputSpec> inputs_ = input_specs(*plan_, testing::with_split_brokers(), true).value();
  Fetcher fetcher_{inputs_, clock_, options_};
};

TEST_F(FetcherTest, queues_messages_and_requests_in_arrival_order) {
  const std::string_view events[] = {"{}", "{}"};
  deliver("{}");
  EXPECT_EQ(fetcher_.add_request(events, {}), 2U);
  deliver("{}");
  std::vector<std::pair<std::size_t, std::uint64_t>> seen;
  for (const MessageBatch& batch : take()) seen.emplace_back(*batch.input, batch.last);
  EXPECT_EQ(seen, (decltype(seen){{0, 1}, {1, 2}, {0, 2}}));
  EXPECT_EQ(fetcher_.waiting_bytes(), 0U);
}

TEST_F(FetcherTest, pauses_a_source_at_the_limit) {
  EXPECT_TRUE(deliver(std::string(600, ' ')));
  EXPECT_FALSE(deliver(std::string(600, ' ')));
  EXPECT_TRUE(fetcher_.has_paused_source());
  EXPECT_EQ(take().size(), 2U);
  EXPECT_TRUE(deliver("{}"));
}

TEST_F(FetcherTest, checks_a_source_whose_last_batch_has_paused_it) {
  EXPECT_FALSE(deliver(std::string(2'000, ' ')));
  EXPECT_EQ(take().size(), 1U);
  fetcher_.request_check(0, INT64_MIN);
  EXPECT_TRUE(take().empty());
  clock_.pass(ns_per_s);
  fetcher_.request_check(0, INT64_MIN);
  EXPECT_EQ(take().at(0).view().connector, checked_connector);
}

TEST_F(FetcherTest, distinguishes_slow_stages_from_stalled_ones) {
  deliver("{}");
  deliver("{}");
  const std::deque<MessageBatch> batches = take();
  EXPECT_FALSE(fetcher_.is_lagging() || fetcher_.is_stalled());
  clock_.pass(2 * ns_per_s);
  EXPECT_TRUE(fetcher_.is_lagging() && fetcher_.is_stalled());
  fetcher_.note_opened(batches[0]);
  EXPECT_TRUE(fetcher_.is_lagging() && !fetcher_.is_stalled());
  fetcher_.note_opened(batches[1]);
  EXPECT_FALSE(fetcher_.is_lagging() || fetcher_.is_stalled());
}

}  // namespace
}  // namespace varpulis::live
