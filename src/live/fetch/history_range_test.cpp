#include "live/fetch/history_range.h"

#include <gtest/gtest.h>

#include "catalog/connector.h"
#include "catalog/split_port.h"
#include "client/start_time.h"

namespace varpulis::live {
namespace {

/// Plays the inner source, and is the port of the outer one. A message's payload is the offset after it.
class HistoryRangeTest : public ::testing::Test, catalog::SourcePort {
 protected:
  class Inner final : public catalog::Source {
   public:
    explicit Inner(catalog::SourcePort*& port) : port_(port) {}
    Result<void> start(const std::vector<catalog::SourcePlace>& /*places*/, catalog::SourcePort& port) override {
      port_ = &port;
      return {};
    }
    void resume() override {}
    void confirm(std::uint64_t /*number*/) override {}

   private:
    catalog::SourcePort*& port_;
  };

  Result<void> start(HistoryBounds bounds, const std::vector<catalog::SourcePlace>& places = {}) {
    type_.sources = &support_;
    range_.set_bounds(std::move(bounds));
    source_ = range_.limit({.connector = "C", .type = &type_}, std::make_unique<Inner>(inner_));
    return source_->start(places, *this);
  }
  /// Each message has its offset as its time.
  void deliver(const std::string& split, const std::vector<std::string>& offsets) {
    std::vector<catalog::SourceMessage> messages;
    messages.reserve(offsets.size());
    for (const std::string& each : offsets)
      messages.push_back({.payload = each, .topic = "t", .time = std::stoi(each)});
    EXPECT_TRUE(inner_->take(messages, {.part = split, .text = offsets.back()}));
  }

  bool take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) override {
    for (const catalog::SourceMessage& each : messages) seen_.append(each.payload) += ' ';
    seen_ += place.part + "@" + place.text + " ";
    return true;
  }
  void end(std::optional<Error> /*cause*/) override { seen_ += "end"; }
  void tell(std::string_view /*text*/) override {}

  catalog::SourceSupport support_{
      .open = nullptr, .matches = nullptr, .offset_after = [](const catalog::SourceMessage& message) -> std::uint64_t {
        return std::stoull(std::string(message.payload));
      }};
  catalog::ConnectorDescriptor type_{};
  HistoryRange range_;
  catalog::SourcePort* inner_ = nullptr;
  std::unique_ptr<catalog::Source> source_;
  std::string seen_;
};

TEST_F(HistoryRangeTest, ends_when_every_split_has_reached_its_offset) {
  ASSERT_TRUE(start({.offsets = {{{"C", "a"}, "3"}, {{"C", "b"}, "5"}}}));
  inner_->splits().set_state("b", catalog::SplitState::behind);
  deliver("a", {"1", "2", "4"});
  deliver("a", {"5"});
  inner_->splits().end_round(true);
  EXPECT_TRUE(inner_->splits().is_paused("a"));
  EXPECT_FALSE(inner_->splits().is_paused("b"));
  deliver("b", {"5"});
  inner_->splits().end_round(false);
  EXPECT_EQ(seen_, "1 2 a@3 5 b@5 ");
  inner_->splits().end_round(true);
  EXPECT_EQ(seen_, "1 2 a@3 5 b@5 end");
  EXPECT_FALSE(range_.has_omitted_split());
}

TEST_F(HistoryRangeTest, a_split_without_an_offset_ends_at_the_time_or_is_omitted) {
  ASSERT_TRUE(start({.offsets = {}, .time = EventTime{7}}));
  deliver("a", {"6", "7", "9"});
  EXPECT_EQ(std::exchange(seen_, {}), "6 7 a@8 ");
  ASSERT_TRUE(start({}));
  deliver("a", {"6"});
  EXPECT_EQ(seen_, "");
  EXPECT_TRUE(range_.has_omitted_split());
}

TEST_F(HistoryRangeTest, refuses_to_be_ahead_of_the_pipeline) {
  EXPECT_FALSE(start({.offsets = {{{"C", "a"}, "3"}}}, {{.part = "a", .text = "4"}}));
}

TEST_F(HistoryRangeTest, reports_until_when_messages_were_deleted) {
  ASSERT_TRUE(start({.offsets = {}, .time = EventTime::max()}));
  const auto report = [this](const std::string& split, std::string_view text) {
    EXPECT_TRUE(
        inner_->take({}, {.part = std::string(client::older_messages_part) + split, .text = std::string(text)}));
  };
  EXPECT_FALSE(range_.older_messages().exist);
  report("a", client::older_messages_skipped);
  deliver("a", {"50"});
  EXPECT_TRUE(range_.older_messages().exist);
  EXPECT_EQ(range_.older_messages().deleted_until, EventTime::min());
  report("b", client::older_messages_deleted);
  EXPECT_EQ(range_.older_messages().deleted_until, EventTime::max());
  deliver("b", {"20", "21"});
  EXPECT_EQ(range_.older_messages().deleted_until, EventTime{20});
}

}  // namespace
}  // namespace varpulis::live
