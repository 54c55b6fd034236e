#include "sim/fleet/fleet.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace varpulis::sim {
namespace {

using ::testing::IsEmpty;

/// Work takes no time here, so each run is the same.
TEST(Fleet, keeps_its_programs_without_its_leader_and_starts_those_of_a_room_again) {
  std::map<std::string, double, std::less<>> figures;
  const auto note = [&figures](std::string_view what, double value, std::string_view /*unit*/) {
    figures.emplace(what, value);
  };
  ASSERT_THAT(run_fleet({.workers = 60, .programs = 6000, .processor_time = [] { return 0; }, .note = note}),
              IsEmpty());
  EXPECT_EQ(figures.at("at rest: workloads sent"), 0);
  EXPECT_EQ(figures.at("the leader dies: programs that change their machine"), 0);
  EXPECT_LT(figures.at("the leader dies: until the next one answers"), 15);
  EXPECT_GE(figures.at("a room loses power: programs in it"), 600);
  EXPECT_LT(figures.at("a room loses power: until all run again"), 20);
}

}  // namespace
}  // namespace varpulis::sim
