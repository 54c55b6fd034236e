#include "tenancy/placement_changes.h"

#include <gtest/gtest.h>

namespace varpulis::tenancy {
namespace {

class Placements : public ::testing::Test {
 public:
  Placements() {
    for (const char* const id : {"a", "b"}) contents.take(std::make_shared<const Machine>(Machine{.id = id}));
    Program program;
    program.id = "p";
    program.number = 1;
    contents.take(std::make_shared<const Program>(program));
    contents.take(NextProgram{2});
  }

  Result<void> apply(const Command& command) {
    VARPULIS_TRY(const std::vector<Change> changes, changes_of(command, contents));
    for (const Change& change : changes) contents.take(change);
    return {};
  }
  void place_on_a(const AddPlacement& command) {
    ASSERT_TRUE(apply(command));
    ASSERT_TRUE(apply(Place{.id = "p-1", .generation = 0, .machine = "a"}));
  }
  [[nodiscard]] Placement now() const { return *contents.placements.find("p-1"); }

  Contents contents;
};

TEST_F(Placements, get_a_higher_generation_and_a_new_number_with_each_takeover) {
  place_on_a({.program = "p", .is_replicated = true});
  const Placement before = now();
  ASSERT_TRUE(apply(Place{.id = "p-1", .generation = 1, .machine = "b", .above = 7}));
  EXPECT_EQ(now().generation, 8U);
  EXPECT_GT(now().number, before.number);
  EXPECT_EQ(apply(Place{.id = "p-1", .generation = 1, .machine = "a"}).error().code(), ErrorCode::unavailable);
}

TEST_F(Placements, stay_with_the_only_disk_that_has_their_state_until_it_is_forgotten) {
  place_on_a({.program = "p"});
  const Placement before = now();
  EXPECT_FALSE(apply(Place{.id = "p-1", .generation = 1, .machine = "b"}));
  ASSERT_TRUE(apply(Place{.id = "p-1", .generation = 1, .machine = "a"}));
  EXPECT_EQ(now().number, before.number);
  ASSERT_TRUE(apply(Remove<Machine>{.id = "a"}));
  ASSERT_TRUE(apply(Place{.id = "p-1", .generation = 2, .machine = "b"}));
  EXPECT_GT(now().number, before.number);
}

TEST_F(Placements, end_each_move_once) {
  place_on_a({.program = "p"});
  const Placement before = now();
  const BeginMove begin{.id = "p-1", .generation = 1, .target = "b"};
  ASSERT_TRUE(apply(begin));
  EXPECT_FALSE(apply(begin));
  const std::uint32_t first = now().target_number;
  ASSERT_TRUE(apply(EndMove{.id = "p-1", .target_number = first, .has_moved = false}));
  EXPECT_EQ(now(), before);
  ASSERT_TRUE(apply(begin));
  const std::uint32_t second = now().target_number;
  EXPECT_FALSE(apply(EndMove{.id = "p-1", .target_number = first, .has_moved = true}));
  ASSERT_TRUE(apply(EndMove{.id = "p-1", .target_number = second, .has_moved = true}));
  EXPECT_EQ(now().machine, "b");
  EXPECT_EQ(now().generation, 2U);
  EXPECT_EQ(now().number, second);
}

TEST_F(Placements, stay_where_their_target_is_forgotten) {
  place_on_a({.program = "p"});
  const Placement before = now();
  ASSERT_TRUE(apply(BeginMove{.id = "p-1", .generation = 1, .target = "b"}));
  ASSERT_TRUE(apply(Remove<Machine>{.id = "b"}));
  EXPECT_EQ(now(), before);
}

TEST_F(Placements, with_local_files_do_not_move) {
  place_on_a({.program = "p", .has_files = true});
  EXPECT_EQ(apply(BeginMove{.id = "p-1", .generation = 1, .target = "b"}).error().code(), ErrorCode::invalid_argument);
}

}  // namespace
}  // namespace varpulis::tenancy
