#include "cluster/coordinator/planner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace varpulis::cluster {
namespace {

using Phase = TaskReport::Phase;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class Planning : public ::testing::Test {
 public:
  Planning() {
    for (const char* const id : {"a", "b", "c"}) {
      view.machines.push_back(
          {.record = std::make_shared<const tenancy::Machine>(tenancy::Machine{.id = id, .programs_max = 10}),
           .report = std::make_shared<const Report>(Report{.token = Secret(id), .reaches_stream = true})});
    }
  }

  MachineView& machine(const std::string& id) { return *std::ranges::find(view.machines, id, &MachineView::id); }
  void change(const std::string& id, const std::function<void(tenancy::Machine&)>& how) {
    tenancy::Machine record = *machine(id).record;
    how(record);
    machine(id).record = std::make_shared<const tenancy::Machine>(std::move(record));
  }
  static std::shared_ptr<const TaskReport> in(Phase phase) {
    return std::make_shared<const TaskReport>(
        TaskReport{.state = {}, .phase = phase, .status = hosting::Status{.state = hosting::Status::State::running}});
  }
  /// It runs, if it has a machine.
  PlacementView& add(const std::string& machine_id, bool is_replicated,
                     const std::function<void(tenancy::Placement&)>& how = nullptr) {
    const bool is_placed = !machine_id.empty();
    tenancy::Placement record{.id = fmt::format("p{}", view.placements.size()),
                              .program = {},
                              .owner = "t",
                              .turn = view.placements.size(),
                              .is_replicated = is_replicated,
                              .machine = machine_id,
                              .generation = is_placed ? 1U : 0U};
    if (how) how(record);
    if (is_placed) ++machine(machine_id).programs;
    return view.placements.emplace_back(PlacementView{.record = std::make_shared<const tenancy::Placement>(record),
                                                      .program = std::make_shared<const tenancy::Program>(),
                                                      .at_owner = is_placed ? in(Phase::open) : nullptr});
  }

  void add_shuffle_task(const std::string& machine_id, int index) {
    add(machine_id, false, [index](tenancy::Placement& record) {
      record.program = fmt::format("q#{}", index);
      record.id = tenancy::placement_id(record.program, 0);
    });
    ++view.tasks["q"][machine_id];
  }

  static std::vector<std::string> told(const std::vector<Action>& actions) {
    std::vector<std::string> lines;
    for (const Action& each : actions) {
      std::string what = "is removed";
      if (const auto* const place = std::get_if<tenancy::Place>(&each.command)) what = "starts on " + place->machine;
      if (const auto* const begin = std::get_if<tenancy::BeginMove>(&each.command)) what = "moves to " + begin->target;
      if (const auto* const end = std::get_if<tenancy::EndMove>(&each.command))
        what = end->has_moved ? "has moved" : "stays";
      lines.push_back(each.placement->record->id + " " + what);
    }
    return lines;
  }
  [[nodiscard]] std::vector<std::string> planned(Strategy strategy = Strategy::round_robin) const {
    return told(plan(view, {.strategy = strategy}));
  }

  View view;
};

TEST_F(Planning, spreads_the_tasks_of_a_pipeline_despite_an_uneven_load) {
  for (int i = 0; i < 5; ++i) add("a", true);
  for (int i = 0; i < 3; ++i) add_shuffle_task("", i);
  EXPECT_THAT(planned(), ElementsAre("q#0-0 starts on b", "q#1-0 starts on c", "q#2-0 starts on a"));
  machine("c").report = nullptr;
  EXPECT_THAT(planned(), IsEmpty());
  machine("c").is_silent = true;
  EXPECT_EQ(planned().size(), 3U);
}

TEST_F(Planning, reassigns_shuffle_tasks_without_a_move_or_replicated_state) {
  for (int i = 0; i < 3; ++i) add_shuffle_task("a", i);
  EXPECT_THAT(planned(), IsEmpty());
  EXPECT_THAT(told(plan_rebalance(view)), ElementsAre("q#0-0 starts on b", "q#1-0 starts on c"));
  machine("a").is_silent = true;
  EXPECT_THAT(planned(), ElementsAre("q#0-0 starts on b", "q#1-0 starts on c", "q#2-0 starts on b"));
}

TEST_F(Planning, starts_restored_route_ends_only_after_the_replaced_ones_have_stopped) {
  add("a", true).program = nullptr;
  add("", true, [](tenancy::Placement& record) { record.generation = 1'000'000; });
  for (PlacementView& each : view.placements) each.has_routes = true;
  EXPECT_THAT(planned(), IsEmpty());
  view.placements[0].at_owner = nullptr;
  const std::shared_ptr<const Report> first_report = std::exchange(machine("a").report, nullptr);
  EXPECT_THAT(planned(), IsEmpty());
  machine("a").report = first_report;
  EXPECT_THAT(planned(), ElementsAre("p0 is removed", ::testing::StartsWith("p1 starts on")));
}

TEST_F(Planning, deals_new_programs_out_by_its_strategy) {
  add("b", true);
  add("", true);
  add("", true);
  EXPECT_THAT(planned(), ElementsAre("p1 starts on b", "p2 starts on c"));
  EXPECT_THAT(planned(Strategy::least_loaded), ElementsAre("p1 starts on a", "p2 starts on c"));
}

TEST_F(Planning, follows_an_affinity_while_such_a_machine_can) {
  change("c", [](tenancy::Machine& record) { record.labels = "zone=a,gpu=yes"; });
  add("", true, [](tenancy::Placement& record) { record.affinity = "gpu=yes"; });
  EXPECT_THAT(planned(), ElementsAre("p0 starts on c"));
  machine("c").is_silent = true;
  EXPECT_THAT(planned(), ElementsAre("p0 starts on a"));
}

TEST_F(Planning, takes_only_replicated_programs_from_a_silent_machine) {
  add("a", false);
  add("a", true);
  EXPECT_THAT(planned(), IsEmpty());
  machine("a").is_silent = true;
  EXPECT_THAT(planned(), ElementsAre("p1 starts on b"));
}

TEST_F(Planning, takes_a_program_from_a_machine_that_does_not_reach_the_stream_to_one_that_does) {
  add("a", true);
  machine("a").is_cut_off = true;
  machine("b").report = std::make_shared<const Report>();
  EXPECT_THAT(planned(), ElementsAre("p0 starts on c"));
}

TEST_F(Planning, starts_a_spent_program_where_it_is_and_after_three_failures_elsewhere) {
  PlacementView& placement = add("a", true);
  placement.at_owner = in(Phase::spent);
  EXPECT_THAT(planned(), ElementsAre("p0 starts on a"));
  placement.failures = 2;
  EXPECT_THAT(planned(), ElementsAre("p0 starts on b"));
  placement.may_try = false;
  EXPECT_THAT(planned(), IsEmpty());
}

TEST_F(Planning, drains_two_programs_at_a_time_and_none_with_files) {
  add("a", false, [](tenancy::Placement& record) { record.has_files = true; });
  for (int i = 0; i < 3; ++i) add("a", false);
  change("a", [](tenancy::Machine& record) { record.is_draining = true; });
  EXPECT_THAT(planned(), ElementsAre("p1 moves to b", "p2 moves to c"));
}

TEST_F(Planning, moves_nothing_to_an_older_release_and_fails_over_to_one_only_without_another) {
  for (int i = 0; i < 2; ++i) add("a", true);
  change("a", [](tenancy::Machine& record) { record.release = "0.10.0"; });
  change("b", [](tenancy::Machine& record) { record.release = "0.9.0"; });
  change("c", [](tenancy::Machine& record) { record.release = "0.10.0"; });
  EXPECT_THAT(told(plan_rebalance(view)), ElementsAre("p0 moves to c"));
  change("a", [](tenancy::Machine& record) { record.is_draining = true; });
  EXPECT_THAT(planned(), ElementsAre("p0 moves to c", "p1 moves to c"));
  change("c", [](tenancy::Machine& record) { record.programs_max = 1; });
  EXPECT_THAT(planned(), ElementsAre("p0 moves to c"));
  machine("a").is_silent = true;
  EXPECT_THAT(planned(), ElementsAre("p0 starts on c", "p1 starts on b"));
}

TEST_F(Planning, spreads_the_programs_of_a_tenant_whatever_the_load) {
  for (int i = 0; i < 3; ++i) add("", true);
  machine("c").programs = 8;
  view.spread["t"] = {{"a", 2}, {"b", 1}};
  EXPECT_THAT(planned(Strategy::spread), ElementsAre("p0 starts on c", "p1 starts on b", "p2 starts on c"));
}

TEST_F(Planning, deals_out_no_more_than_the_machines_take) {
  for (int i = 0; i < 4; ++i) add("", true);
  machine("a").programs = machine("b").programs = machine("c").programs = 9;
  EXPECT_THAT(planned(), ElementsAre("p0 starts on a", "p1 starts on b", "p2 starts on c"));
  EXPECT_THAT(planned(Strategy::least_loaded), ElementsAre("p0 starts on a", "p1 starts on b", "p2 starts on c"));
}

TEST_F(Planning, ends_a_move_on_the_word_of_its_target) {
  PlacementView& placement = add("a", false, [](tenancy::Placement& record) { record.target = "b"; });
  placement.at_target = in(Phase::arriving);
  EXPECT_THAT(planned(), IsEmpty());
  machine("a").is_silent = true;
  EXPECT_THAT(planned(), ElementsAre("p0 stays"));
  placement.at_target = in(Phase::arrived);
  EXPECT_THAT(planned(), ElementsAre("p0 has moved"));
  machine("b").is_silent = true;
  EXPECT_THAT(planned(), ElementsAre("p0 stays"));
}

TEST_F(Planning, removes_a_state_once_its_owner_has_let_go) {
  PlacementView& placement = add("a", true);
  placement.program = nullptr;
  EXPECT_THAT(planned(), IsEmpty());
  placement.at_owner = nullptr;
  EXPECT_THAT(planned(), ElementsAre("p0 is removed"));
}

TEST_F(Planning, rebalances_until_no_machine_has_two_more_than_another) {
  for (int i = 0; i < 4; ++i) add("a", true);
  EXPECT_THAT(told(plan_rebalance(view)), ElementsAre("p0 moves to b", "p1 moves to c"));
}

}  // namespace
}  // namespace varpulis::cluster
