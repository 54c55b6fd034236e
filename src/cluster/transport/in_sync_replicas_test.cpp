#include "cluster/transport/in_sync_replicas.h"

#include <gmock/gmock.h>

namespace varpulis::cluster {
namespace {

JetStream::Replica follower_behind_by(std::uint64_t lag, std::string name = "c") {
  return {.name = std::move(name), .is_current = lag == 0, .lag = lag, .silence = ns_per_ms};
}

class InSync : public testing::Test {
 protected:
  std::string look(const JetStream::Replica& second) {
    return replicas_.trouble({follower_behind_by(0, "b"), second}, 3);
  }

 private:
  InSyncReplicas replicas_;
};

TEST_F(InSync, AFollowerThatWasCurrentMayBeALittleBehind) {
  EXPECT_EQ(look(follower_behind_by(0)), "");
  EXPECT_EQ(look(follower_behind_by(1)), "");
  EXPECT_EQ(look(follower_behind_by(InSyncReplicas::lag_max)), "");
}

TEST_F(InSync, ASuccessorHasToCatchUpFirst) {
  EXPECT_EQ(look(follower_behind_by(0)), "");
  EXPECT_THAT(look(follower_behind_by(1, "d")), testing::StartsWith("replica d is offline or lagging"));
  EXPECT_EQ(look(follower_behind_by(0, "d")), "");
}

TEST_F(InSync, SoHasAFollowerThatWasLost) {
  const std::vector<JetStream::Replica> lost{
      follower_behind_by(InSyncReplicas::lag_max + 1),
      {.name = "c", .is_current = true, .silence = InSyncReplicas::silence_max + 1},
      {.name = "c", .is_current = true, .silence = 0},
      {.name = "c", .is_current = true, .is_pending = true, .silence = 1},
      {.name = "c", .is_current = false, .silence = 1}};
  for (const JetStream::Replica& each : lost) {
    EXPECT_EQ(look(follower_behind_by(0)), "");
    EXPECT_NE(look(each), "");
    EXPECT_NE(look(follower_behind_by(1)), "");
  }
}

TEST_F(InSync, AFollowerThatIsNotListedIsMissed) {
  EXPECT_THAT(InSyncReplicas().trouble({follower_behind_by(0)}, 3), testing::StartsWith("only 2 of 3 replicas exist"));
  EXPECT_EQ(InSyncReplicas().trouble({}, 1), "");
}

}  // namespace
}  // namespace varpulis::cluster
