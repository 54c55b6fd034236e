#pragma once
// Where the tasks of one independent pipeline belong. Pure.
//
// Its members are the `Partitioning::workers` eligible machines that already have most of its tasks. Tasks and readers
// are each spread evenly over them. Load only breaks ties and never causes a move, so pipelines cannot displace each other.
#include <array>
#include <span>

#include "cluster/coordinator/view.h"

namespace varpulis::cluster {

/// A value. A moving task counts at its target.
class TaskSpread {
 public:
  struct Move {
    const PlacementView* task = nullptr;
    const MachineView* target = nullptr;
  };

  /// Both outlive it. `tasks` includes the readers, and `machines` is ordered by id.
  TaskSpread(std::span<const PlacementView> tasks, std::span<const MachineView> machines);

  /// The number of machines that could be members.
  [[nodiscard]] std::size_t eligible() const { return eligible_; }
  /// As Choice::best_for(), among the members.
  [[nodiscard]] const MachineView* best_for(const tenancy::Placement& task, const std::string& release) const;
  void assign(const tenancy::Placement& task, const MachineView& target);
  /// The spread after a move, which may change the members.
  [[nodiscard]] TaskSpread after(const tenancy::Placement& task, const MachineView& target) const;
  /// The fewest moves to an even spread, as far as capacity and releases allow. Some may be unable to start now.
  [[nodiscard]] std::vector<Move> moves() const;

 private:
  struct Slot {
    const PlacementView* task = nullptr;
    const MachineView* machine = nullptr;  // null: it has none
    std::size_t role = 0;                  // 0 for a task, 1 for a reader
  };
  struct Member {
    const MachineView* machine = nullptr;
    std::array<std::size_t, 2> held = {};  // by role
    std::size_t reserved = 0;              // by moves(), beyond MachineView::programs
  };

  [[nodiscard]] const MachineView* find_machine(const std::string& id) const;
  [[nodiscard]] std::size_t slot_of(const tenancy::Placement& task) const;
  [[nodiscard]] std::vector<Member> eligible_machines() const;
  void choose_members();
  [[nodiscard]] const Member* emptiest_for(const Slot& slot, const std::string& release) const;
  [[nodiscard]] std::optional<Move> next_move(std::size_t role) const;

  std::span<const MachineView> machines_;
  std::vector<Slot> slots_;  // in the order in which they leave a machine
  std::vector<Member> members_;
  std::size_t eligible_ = 0;
};

/// False: its pipelines fail over or are drained.
[[nodiscard]] bool can_keep_tasks(const MachineView& machine, bool is_replicated);
/// Whether balancing would take an independent task away from `target` again. `view` has all placements.
[[nodiscard]] bool would_move_back(const View& view, const tenancy::Placement& task, const MachineView& target);

}  // namespace varpulis::cluster
