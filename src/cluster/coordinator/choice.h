#pragma once
// Which machine gets a program, for the many programs of one plan.
#include <map>
#include <queue>

#include "cluster/coordinator/planner.h"
#include "cluster/coordinator/task_spread.h"

namespace varpulis::cluster {

/// Cost of a choice: the logarithm of the number of machines; of the first one for each kind of program: their number.
class Choice {
 public:
  /// `view` outlives it. `looks_ahead`: the load of a machine is that which it would have with one more program.
  explicit Choice(const View& view, bool looks_ahead = false)
      : view_(view), looks_ahead_(looks_ahead), machines_(view.machines) {}

  /// Another machine than its own; one that suits its affinity, while such a one can take it. `release`: it must not
  /// have an older one. Null: there is none. A task goes where its pipeline has the fewest, whatever the strategy.
  /// An independent task goes to a member of its TaskSpread if one can take it.
  [[nodiscard]] const MachineView* best_for(const tenancy::Placement& placement, Strategy strategy,
                                            const std::string& release);
  /// The same, without a preference for members.
  [[nodiscard]] const MachineView* best_of_all(const tenancy::Placement& placement, Strategy strategy,
                                               const std::string& release);
  /// From now on it counts on that machine.
  void give(const tenancy::Placement& placement, const MachineView& target);
  /// Includes what has been given. Null: the pipeline is not in View::independent.
  [[nodiscard]] TaskSpread* spread_of(std::string_view pipeline);
  /// Programs for each core.
  [[nodiscard]] static double load_of(const MachineView& machine, std::size_t programs);

 private:
  /// All that decides which machines can take a program, and in which order.
  struct Kind {
    bool is_replicated = false;
    std::string affinity, release;
    std::string owner;     // of Strategy::spread
    std::string pipeline;  // of a task

    auto operator<=>(const Kind&) const = default;
  };
  /// Programs of the same tenant or tasks of the same pipeline, load, programs, and the place in `machines_`. It only grows.
  using Burden = std::tuple<std::size_t, double, std::size_t, std::size_t>;
  struct Candidates {
    std::vector<std::size_t> in_turn;
    std::priority_queue<Burden, std::vector<Burden>, std::greater<>> lightest;  // as they were when last looked at
  };

  [[nodiscard]] Candidates& candidates_of(const Kind& kind);
  [[nodiscard]] Burden burden_of(std::size_t machine, const Kind& kind) const;
  [[nodiscard]] const MachineView* in_turn(const Kind& kind, std::uint64_t turn);
  [[nodiscard]] const MachineView* lightest(const Kind& kind, const std::string& but);

  const View& view_;
  const bool looks_ahead_;
  std::vector<MachineView> machines_;                // with the programs that have been given
  std::map<std::string, View::Counts> given_;        // by tenant
  std::map<std::string, View::Counts> given_tasks_;  // by pipeline
  std::map<Kind, Candidates> candidates_;
  std::map<std::string, TaskSpread> spreads_;  // by pipeline
};

}  // namespace varpulis::cluster
