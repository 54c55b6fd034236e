#include "cluster/routes/route_protocol.h"

#include <random>

#include <gtest/gtest.h>

#include "catalog/split_port.h"
#include "live/route_records.h"

namespace varpulis::cluster {
namespace {

/// Both ends of a route, the messages between them, and the receiver's journal.
struct RoutePair final : catalog::SourcePort, catalog::SplitPort {
  struct Side {
    RouteEnd* end = nullptr;
    std::vector<std::string> sent;
  };
  struct Channel final : RouteChannel {
    explicit Channel(Side& own) : side(own) {}
    void send(std::string bytes) override { side.sent.push_back(std::move(bytes)); }
    [[nodiscard]] std::string error() const override { return {}; }
    Side& side;
  };
  struct Journal {
    std::vector<std::string> records;
    catalog::SourcePlace place;
  };

  RoutePair() {
    restart_sender("0 series");
    restart_receiver();
  }
  static OpenRouteChannel opening(Side& side) {
    return [&side](RouteEnd& end) -> Result<std::unique_ptr<RouteChannel>> {
      side.end = &end;
      return {std::make_unique<Channel>(side)};
    };
  }
  void restart_sender(const std::string& place) {
    sender =
        make_route_sender("b to c", std::to_string(++sessions), opening(from), [this] { return is_current; }, waits);
    ASSERT_TRUE(sender->go_back(place) && sender->start());
    sender->end_step(false);
  }
  void restart_receiver() {
    written = synced;
    calls = 0;
    receiver = make_route_receiver("b to c", opening(to), waits);
    ASSERT_TRUE(receiver->start({synced.place}, *this));
  }
  void sync() {
    synced = written;
    receiver->confirm_places(calls);
  }
  void write(const std::string& record) const {
    ASSERT_TRUE(sender->write({.lines = record + "\n", .count = 1}));
    sender->end_step(false);
  }
  /// One round trip, without a tick.
  void exchange() {
    for (const std::string& each : std::exchange(from.sent, {})) to.end->receive(each);
    sync();
    for (const std::string& each : std::exchange(to.sent, {})) from.end->receive(each);
  }
  void run(bool loses_acknowledgments = false) {
    for (int i = 0; i < 30; ++i) {
      from.end->tick();
      to.end->tick();
      for (const std::string& each : std::exchange(from.sent, {})) to.end->receive(each);
      sync();
      if (loses_acknowledgments) to.sent.clear();
      for (const std::string& each : std::exchange(to.sent, {})) from.end->receive(each);
    }
  }

  bool take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) override {
    for (const catalog::SourceMessage& each : messages) written.records.emplace_back(each.payload);
    written.place = place;
    ++calls;
    return true;
  }
  void end(std::optional<Error> /*cause*/) override {}
  void tell(std::string_view /*text*/) override {}
  void set_connected(bool now) override {
    is_connected = now;
    outages += now ? 0 : 1;
  }
  catalog::SplitPort& splits() override { return *this; }
  void set_state(std::string_view /*split*/, catalog::SplitState state) override {
    is_behind = state == catalog::SplitState::behind;
  }
  bool is_paused(std::string_view /*split*/) override { return pauses; }

  RouteWaits waits;
  int outages = 0;
  Side from, to;
  Journal written, synced;
  std::uint64_t calls = 0, sessions = 0;
  bool is_current = true, is_connected = false, is_behind = false, pauses = false;
  std::unique_ptr<live::RouteSink> sender;
  std::unique_ptr<catalog::Source> receiver;
};

/// Loses, repeats or delivers any message in flight.
void deliver_one(std::mt19937& chance, RoutePair::Side& from, const RoutePair::Side& to) {
  if (from.sent.empty()) return;
  std::swap(from.sent[chance() % from.sent.size()], from.sent.back());
  if (chance() % 4 != 0) to.end->receive(from.sent.back());
  if (chance() % 4 != 0) from.sent.pop_back();
}

TEST(RouteProtocol, DeliversEachRowOnceAndInOrderThroughLossAndCrashes) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 chance(seed);
    RoutePair pair;
    std::vector<std::string> rows;
    std::string checkpoint = "0 series";
    for (int step = 0; step < 500; ++step) {
      const auto action = chance() % 100;
      pair.pauses = chance() % 5 == 0;
      if (action < 15) pair.write(rows.emplace_back("R" + std::to_string(rows.size())));
      else if (action < 20) pair.write("T");
      else if (action < 40) deliver_one(chance, pair.from, pair.to);
      else if (action < 60) deliver_one(chance, pair.to, pair.from);
      else if (action < 80) pair.from.end->tick();
      else if (action < 90) pair.sync();
      else if (action < 95 && pair.sender->make_durable()) checkpoint = *pair.sender->place();
      else if (action < 98) pair.restart_receiver();
      if (action < 98) continue;
      pair.restart_sender(checkpoint);
      for (std::size_t i = std::stoul(checkpoint); i < rows.size(); ++i) pair.write(rows[i]);
    }
    pair.pauses = false;
    pair.run();
    std::erase(pair.synced.records, "T");
    ASSERT_EQ(pair.synced.records, rows) << "seed " << seed;
  }
}

TEST(RouteProtocol, HoldsTheClockWhileRowsMayBeWaiting) {
  RoutePair pair;
  EXPECT_FALSE(pair.is_connected);
  for (const bool is_current : {true, false, true}) {
    pair.is_current = is_current;
    pair.run();
    EXPECT_EQ(pair.is_connected, is_current);
  }
  pair.write("R0");
  pair.write("R1");
  pair.run(true);
  EXPECT_FALSE(pair.is_connected);
  EXPECT_TRUE(pair.sender->health().is_cut_off);
}

TEST(RouteProtocol, ReportsABacklogAndAStopWithoutWaitingForATick) {
  RoutePair pair;
  pair.run();
  for (const bool has_backlog : {true, false}) {
    pair.sender->end_step(has_backlog);
    pair.exchange();
    EXPECT_EQ(pair.is_behind, has_backlog);
  }
  pair.write("R0");
  pair.exchange();
  EXPECT_TRUE(pair.is_connected && !pair.is_behind);
  pair.sender.reset();
  pair.to.end->receive(pair.from.sent.at(0));
  EXPECT_FALSE(pair.is_connected);
}

TEST(RouteProtocol, IsBehindWhileTheReceiversJournalStalls) {
  RoutePair pair;
  pair.run();
  pair.write("R0");
  pair.to.end->receive(pair.from.sent.back());
  EXPECT_FALSE(pair.is_behind);
  for (int i = 0; i < 2; ++i) pair.to.end->tick();
  EXPECT_TRUE(pair.is_behind);
  pair.run();
  EXPECT_FALSE(pair.is_behind);
}

TEST(RouteProtocol, APauseIsNoOutageAndEndsAtOnce) {
  RoutePair pair;
  pair.run();
  pair.outages = 0;
  pair.pauses = true;
  pair.write("R0");
  pair.write("R1");
  pair.run();
  EXPECT_TRUE(pair.written.records.empty());
  EXPECT_EQ(pair.outages, 0);
  EXPECT_FALSE(pair.sender->health().is_cut_off);
  pair.pauses = false;
  pair.receiver->resume();
  pair.exchange();
  for (const std::size_t rows : {1U, 2U}) {
    pair.exchange();
    EXPECT_EQ(pair.synced.records.size(), rows);
    EXPECT_EQ(pair.is_behind, rows == 1);
  }
}

TEST(RouteProtocol, AReceiverDoesNotWaitForASenderThatItBlocks) {
  RoutePair pair;
  const RoutePair upstream;
  pair.is_current = false;
  for (const std::string_view receiver : {"d", "c"}) {
    pair.waits.report(*upstream.to.end, "b", {route_id("a", receiver)});
    pair.run();
    EXPECT_EQ(pair.is_connected && !pair.is_behind, receiver == "c");
  }
}

TEST(RouteProtocol, ReportsRowsThatTheReceiverHasLost) {
  RoutePair pair;
  pair.restart_sender("7 series");
  pair.write("R7");
  pair.run();
  EXPECT_EQ(pair.synced.records, (std::vector<std::string>{live::route_gap_record(7), "R7"}));
}

}  // namespace
}  // namespace varpulis::cluster
