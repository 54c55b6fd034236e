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

TEST_F(Placements, of_shuffle_tasks_follow_the_count_and_can_be_reassigned_at_once) {
  place_on_a({.program = "p"});
  ASSERT_TRUE(apply(ChangeProgram{.id = "p", .name = "rules", .partitioning = Partitioning{.count = 12}}));
  EXPECT_EQ(contents.placed.unsettled().size(), 12U);
  ASSERT_TRUE(apply(Place{.id = "p#2-0", .generation = 0, .machine = "a"}));
  ASSERT_TRUE(apply(Place{.id = "p#2-0", .generation = 1, .machine = "b"}));
  ASSERT_TRUE(apply(ChangeProgram{.id = "p", .partitioning = Partitioning{.count = 3}}));
  EXPECT_EQ(contents.placed.unsettled().size(), 2U);
  ASSERT_EQ(contents.placed.of("b").placements.size(), 1U);
  EXPECT_EQ(contents.program_of(**contents.placed.of("b").placements.begin())->name, "rules#2");
  ASSERT_TRUE(apply(RemoveProgram{.id = "p"}));
  EXPECT_EQ(contents.placements.all().size(), 1U);
  EXPECT_EQ(contents.program_or_task("p#0"), nullptr);
}

TEST_F(Placements, independent_tasks_have_readers_and_change_only_their_workers) {
  contents.take(std::make_shared<const Tenant>(Tenant{.id = "t"}));
  Partitioning tasks{.count = 64, .has_stateful_tasks = true, .is_independent = true, .is_hashed = true, .readers = 2};
  ASSERT_TRUE(apply(AddProgram{{.id = "q", .tenant = "t", .name = "rules", .partitioning = tasks}}));
  EXPECT_EQ(contents.programs.find("q#65")->name, "rules#reader1");
  EXPECT_EQ(contents.next_program, contents.programs.find("q#65")->number + 1U);
  for (const char* const id : {"q#66", "q#x"})
    EXPECT_FALSE(apply(
        AddArrival{.move = {.id = "m", .program = {.id = id, .tenant = "t", .name = id, .partitioning = tasks}}}));
  tasks.workers = 3;
  ASSERT_TRUE(apply(ChangeProgram{.id = "q", .partitioning = tasks}));
  EXPECT_EQ(contents.programs.find("q#65")->partitioning, tasks);
  tasks.count = 32;
  EXPECT_FALSE(apply(ChangeProgram{.id = "q", .partitioning = tasks}));
}

TEST_F(Placements, keep_their_journal_stream) {
  place_on_a({.program = "p", .is_replicated = true, .journal_stream = 2});
  ASSERT_TRUE(apply(AddPlacement{.program = "p", .journal_stream = 1}));
  EXPECT_EQ(now().journal_stream, 2U);
}

TEST_F(Placements, source_tasks_change_with_their_pipeline_and_belong_to_its_tenant) {
  for (const char* const id : {"t", "u"})
    contents.take(std::make_shared<const Tenant>(Tenant{.id = id, .quota = {.programs_max = 2}}));
  const Partitioning by_source{.count = 3, .has_stateful_tasks = true};
  for (const char* const id : {"q", "r"})
    ASSERT_TRUE(apply(AddProgram{{.id = id, .tenant = "t", .name = id, .partitioning = by_source}}));
  EXPECT_EQ(contents.programs.find("r")->number, contents.programs.find("q#2")->number + 1);
  ASSERT_TRUE(apply(ChangeProgram{.id = "q", .source = "next", .is_stopped = true}));
  EXPECT_EQ(contents.programs.find("q#2")->source, "next");
  EXPECT_TRUE(contents.programs.find("q#2")->is_stopped);
  ASSERT_TRUE(apply(RemoveProgram{.id = "q"}));
  EXPECT_EQ(contents.programs.of("t").size(), 4U);

  const auto arrive = [&](const char* move, const char* id, const char* tenant) {
    return apply(AddArrival{
        .move = {.id = move, .program = {.id = id, .tenant = tenant, .name = id, .partitioning = by_source}}});
  };
  ASSERT_TRUE(arrive("whole", "q", "t"));
  for (const char* const id : {"q#3", "q#01", "q#/..", "s#0", "r#0"}) EXPECT_FALSE(arrive("task", id, "t")) << id;
  EXPECT_FALSE(arrive("task", "q#0", "u"));
  ASSERT_TRUE(arrive("task", "q#0", "t"));
  ASSERT_TRUE(apply(ChangeMove{.id = "task", .from = Move::State::arriving, .to = Move::State::arrived}));
  EXPECT_FALSE(apply(ChangeMove{.id = "whole", .from = Move::State::arriving, .to = Move::State::arrived}));
  ASSERT_TRUE(apply(RemoveMove{.id = "whole", .from = Move::State::arriving}));
  EXPECT_EQ(contents.programs.find("q#0"), nullptr);
}

TEST_F(Placements, are_found_by_their_machines_while_they_have_a_program) {
  const auto counts = [this] {
    return std::vector{contents.placed.of("a").placements.size(), contents.placed.of("b").placements.size(),
                       contents.placed.unsettled().size()};
  };
  using Counts = std::vector<std::size_t>;
  place_on_a({.program = "p"});
  EXPECT_EQ(counts(), (Counts{1, 0, 0}));
  ASSERT_TRUE(apply(BeginMove{.id = "p-1", .generation = 1, .target = "b"}));
  EXPECT_EQ(counts(), (Counts{1, 1, 1}));
  ASSERT_TRUE(apply(EndMove{.id = "p-1", .target_number = now().target_number, .has_moved = true}));
  EXPECT_EQ(counts(), (Counts{0, 1, 0}));
  EXPECT_EQ(contents.placed.machines_of(now().owner), (PlacementIndex::Counts{{"b", 1}}));
  contents.take(Removed<Program>{"p"});
  EXPECT_EQ(counts(), (Counts{0, 0, 1}));
  ASSERT_TRUE(apply(RemovePlacement{.id = "p-1"}));
  EXPECT_EQ(counts(), (Counts{0, 0, 0}));
}

TEST_F(Placements, stamp_their_machine_with_each_change_of_program_tenant_or_model) {
  place_on_a({.program = "p"});
  Tenant tenant;
  tenant.id = now().owner;
  Model model;
  model.id = "m";
  model.tenant = tenant.id;
  for (const Change& change :
       std::vector<Change>{contents.programs.find("p"), std::make_shared<const Tenant>(tenant),
                           std::make_shared<const Model>(model), Removed<Model>{"m"}, Removed<Tenant>{tenant.id}}) {
    const std::uint64_t before = contents.placed.of("a").stamp;
    contents.take(change);
    EXPECT_NE(contents.placed.of("a").stamp, before) << change.index();
  }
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
