#pragma once
// Placement: from a view to the next changes of the directory. Pure. Each change is compared with what the view had, so
// one that comes late does no harm.
#include <optional>
#include <string_view>
#include <vector>

#include "cluster/coordinator/view.h"
#include "tenancy/command.h"

namespace varpulis::cluster {

/// For new programs. Those that have to leave their machine go to the least loaded one.
enum class Strategy : std::uint8_t {
  round_robin,
  least_loaded,  // programs for each core
  spread,        // the machine with the fewest programs of the same tenant
};

enum class Reason : std::uint8_t { deploy, restart, failover, drain, rebalance, manual, removal };
[[nodiscard]] std::string_view name(Reason reason);

struct Action {
  const PlacementView* placement = nullptr;  // in the view
  tenancy::Command command;                  // RemovePlacement: once the storage has nothing of it any more
  Reason reason = Reason::deploy;
  std::string trouble = {};  // not empty: it follows a start or a move that has failed
};

struct Policy {
  Strategy strategy = Strategy::round_robin;
  std::int64_t timeout = 15 * ns_per_s;  // for a silent machine, and a journal that takes nothing
};

/// Of one plan; the directory lets twice as many wait.
inline constexpr std::size_t planned_actions_max = 50'000;

/// The view may lack the programs that stay on a machine at rest. No move goes to an older release, and a failover only
/// where no other machine is left.
[[nodiscard]] std::vector<Action> plan(const View& view, const Policy& policy);
/// Nothing is planned for the programs on it, unless they move or were removed. Null: it is not in the directory.
[[nodiscard]] bool is_at_rest(const MachineView* machine);

/// Takes a program that may leave its machine to that one: by a move, or, where it does not run and the storage has its
/// state, at once.
[[nodiscard]] Action relocation(const PlacementView& placement, const std::string& target, Reason reason);
/// Until no machine has two programs more than another, for its cores. The busiest go first; those with an affinity stay.
[[nodiscard]] std::vector<Action> plan_rebalance(const View& view);

/// Why no machine can take a program; none: one can. `source` as in MachineView::refusal().
[[nodiscard]] std::optional<Error> lack_of_machines(const View& view, bool is_replicated,
                                                    const MachineView* source = nullptr);

}  // namespace varpulis::cluster
