#include <gtest/gtest.h>

#include "tenancy/directory.h"
#include "tenancy/limits.h"
#include "tenancy/testing/samples.h"

namespace varpulis::tenancy {
namespace {

using enum Move::State;

class Moves : public ::testing::Test {
 public:
  Moves() {
    reopen();
    const Made made = make_tenant("Plant", "free", {.programs_max = 1}, testing::march, testing::chance_of(1));
    tenant = made.id;
    EXPECT_TRUE(does(made.command));
    EXPECT_TRUE(does(AddProgram{{.id = "heat", .tenant = tenant, .name = "Heat", .source = "one", .changed_at = 1}}));
    EXPECT_TRUE(does(ChangeProgram{.id = "heat", .changed_at = 2, .source = "two"}));
  }

  void reopen() {
    directory.reset();
    directory = Directory::open(folder / "tenancy.db").value();
  }
  [[nodiscard]] bool does(const Command& command) const { return directory->apply_and_wait(command).ok(); }
  [[nodiscard]] bool changes(const std::string& id, Move::State from, Move::State to) const {
    return does(ChangeMove{.id = id, .from = from, .to = to});
  }
  [[nodiscard]] bool leaves(const std::string& id) const {
    return does(AddDeparture{{.id = id, .program = {.id = "heat"}}});
  }
  [[nodiscard]] bool comes(const std::string& id, std::uint64_t generation) const {
    const Program program{.id = "heat", .tenant = tenant, .name = "Heat", .source = "nine"};
    return does(AddArrival{
        .move = {.id = id, .created_at = std::int64_t(generation), .generation = generation, .program = program},
        .versions = {{.number = 8, .source = "eight"}}});
  }
  [[nodiscard]] bool goes_for_good(const std::string& id) const {
    return leaves(id) && changes(id, leaving, moved) && changes(id, moved, confirmed) &&
           changes(id, confirmed, released);
  }

  testing::Folder folder;
  std::unique_ptr<Directory> directory;
  std::string tenant;
};

TEST_F(Moves, are_decided_once) {
  ASSERT_TRUE(leaves("a"));
  EXPECT_FALSE(leaves("b"));
  ASSERT_TRUE(changes("a", leaving, called_off));
  EXPECT_FALSE(changes("a", leaving, moved));
  EXPECT_FALSE(changes("a", called_off, moved));
  ASSERT_TRUE(leaves("b") && changes("b", leaving, moved));
  EXPECT_FALSE(changes("b", leaving, called_off));
  reopen();
  EXPECT_EQ(directory->program("heat"), nullptr);
  EXPECT_EQ(directory->departure(tenant, "Heat")->generation, 2U);
}

TEST_F(Moves, that_were_called_off_are_not_kept_without_end) {
  for (int attempt = 10; attempt < 50; ++attempt)
    ASSERT_TRUE(leaves(std::to_string(attempt)) && changes(std::to_string(attempt), leaving, called_off));
  EXPECT_EQ(directory->moves({}).size(), moves_kept);
  EXPECT_EQ(directory->move("49")->generation, 40U);
}

TEST_F(Moves, give_a_program_back_as_it_was) {
  const Program before = *directory->program("heat");
  ASSERT_TRUE(leaves("a") && changes("a", leaving, moved) && changes("a", moved, confirmed));
  reopen();
  ASSERT_TRUE(changes("a", confirmed, called_off));
  EXPECT_EQ(*directory->program("heat"), before);
  EXPECT_EQ(directory->versions("heat").size(), 2U);
  EXPECT_EQ(directory->departure(tenant, "heat"), nullptr);
}

TEST_F(Moves, bring_back_no_program_that_was_removed) {
  ASSERT_TRUE(leaves("a") && does(RemoveProgram{"heat"}));
  EXPECT_FALSE(changes("a", leaving, moved));
  ASSERT_TRUE(changes("a", leaving, called_off));
  EXPECT_EQ(directory->program("heat"), nullptr);
}

TEST_F(Moves, never_have_two_states_of_one_program) {
  EXPECT_FALSE(comes("in", 5));
  ASSERT_TRUE(leaves("a") && changes("a", leaving, moved) && changes("a", moved, confirmed));
  EXPECT_FALSE(comes("in", 5));
  ASSERT_TRUE(changes("a", confirmed, released) && comes("in", 5));
  EXPECT_FALSE(does(AddProgram{{.id = "cold", .tenant = tenant, .name = "Cold"}})) << "it counts for the quota";
  EXPECT_EQ(directory->program("heat"), nullptr);
  ASSERT_TRUE(changes("in", arriving, arrived));
  reopen();
  EXPECT_EQ(directory->program("heat")->number, 2U);
  const std::vector<Version> versions = directory->versions("heat");
  ASSERT_EQ(versions.size(), 2U);
  EXPECT_EQ(fmt::format("{} {} {}", versions[0].source, versions[1].source, versions[1].number), "eight nine 9");
  ASSERT_TRUE(leaves("b"));
  EXPECT_EQ(directory->move("b")->generation, 6U);
}

TEST_F(Moves, leave_few_records_and_none_behind_their_program_or_tenant) {
  for (std::uint64_t generation = 2; generation < 100; generation += 2) {
    const std::string id = std::to_string(generation);
    ASSERT_TRUE(goes_for_good("out" + id) && comes(id, generation) && changes(id, arriving, arrived));
  }
  EXPECT_EQ(directory->moves({}).size(), moves_kept);
  EXPECT_NE(directory->move("98"), nullptr);
  ASSERT_TRUE(does(RemoveProgram{"heat"}));
  EXPECT_TRUE(directory->moves({}).empty());
  ASSERT_TRUE(comes("in", 1) && does(RemoveTenant{tenant}));
  reopen();
  EXPECT_TRUE(directory->moves({}).empty());
}

}  // namespace
}  // namespace varpulis::tenancy
