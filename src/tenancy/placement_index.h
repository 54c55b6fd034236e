#pragma once
// The placements by machine, so that a coordinator need not go through all of them.
#include <set>

#include "tenancy/table.h"

namespace varpulis::tenancy {

/// In the order of a Table. A cluster may have a million, of which any comes or goes.
using PlacementSet = std::set<std::shared_ptr<const Placement>, ByCreation>;

class PlacementIndex {
 public:
  struct OfMachine {
    PlacementSet placements;  // that have a program, and are on it or on their way to it
    /// Another number when one of these has changed, or its program, its tenant, or a model of that one.
    std::uint64_t stamp = 0;
  };
  using Counts = std::map<std::string, std::size_t, std::less<>>;

  /// Without those that have none.
  [[nodiscard]] const std::map<std::string, OfMachine, std::less<>>& by_machine() const { return by_machine_; }
  [[nodiscard]] const OfMachine& of(std::string_view machine) const;
  /// Those that have no program any more, have no machine, or move.
  [[nodiscard]] const PlacementSet& unsettled() const { return unsettled_; }
  /// How many programs of a tenant each machine has.
  [[nodiscard]] const Counts& machines_of(std::string_view owner) const;
  /// Above Placement::turn of all.
  [[nodiscard]] std::uint64_t next_turn() const { return next_turn_; }

  void add(const std::shared_ptr<const Placement>& placement, bool has_program);
  void remove(const std::shared_ptr<const Placement>& placement);
  void stamp_machines_of(std::string_view owner);

 private:
  std::map<std::string, OfMachine, std::less<>> by_machine_;
  std::map<std::string, Counts, std::less<>> by_owner_;
  PlacementSet unsettled_;
  std::uint64_t stamps_ = 0, next_turn_ = 0;
};

}  // namespace varpulis::tenancy
