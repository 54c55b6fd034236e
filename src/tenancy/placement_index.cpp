#include "tenancy/placement_index.h"

namespace varpulis::tenancy {

const PlacementIndex::OfMachine& PlacementIndex::of(std::string_view machine) const {
  static const OfMachine none;
  const auto found = by_machine_.find(machine);
  return found == by_machine_.end() ? none : found->second;
}

const PlacementIndex::Counts& PlacementIndex::machines_of(std::string_view owner) const {
  static const Counts none;
  const auto found = by_owner_.find(owner);
  return found == by_owner_.end() ? none : found->second;
}

void PlacementIndex::add(const std::shared_ptr<const Placement>& placement, bool has_program) {
  next_turn_ = std::max(next_turn_, placement->turn + 1);
  if (!has_program || placement->machine.empty() || !placement->target.empty()) unsettled_.insert(placement);
  for (const std::string* const machine : {&placement->machine, &placement->target}) {
    if (!has_program || machine->empty()) continue;
    OfMachine& own = by_machine_[*machine];
    own.stamp = ++stamps_;
    if (own.placements.insert(placement).second) ++by_owner_[placement->owner][*machine];
  }
}

void PlacementIndex::remove(const std::shared_ptr<const Placement>& placement) {
  unsettled_.erase(placement);
  for (const std::string* const machine : {&placement->machine, &placement->target}) {
    const auto own = by_machine_.find(*machine);
    if (own == by_machine_.end() || own->second.placements.erase(placement) == 0) continue;
    own->second.stamp = ++stamps_;
    if (own->second.placements.empty()) by_machine_.erase(own);
    Counts& counts = by_owner_[placement->owner];
    if (--counts[*machine] == 0) counts.erase(*machine);
    if (counts.empty()) by_owner_.erase(placement->owner);
  }
}

void PlacementIndex::stamp_machines_of(std::string_view owner) {
  for (const auto& [machine, count] : machines_of(owner)) by_machine_[machine].stamp = ++stamps_;
}

}  // namespace varpulis::tenancy
