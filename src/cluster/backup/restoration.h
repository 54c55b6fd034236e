#pragma once
// How a backup comes into the directory of a cluster that runs: pure functions.
//
// Its states get new names, so they are written beside those that run, and one change of the directory makes them count.
// The states that they replace are then removed like those of any removed program, which fences their owners.
#include "cluster/backup/cluster_copy.h"

namespace varpulis::cluster {

struct Restoration {
  ClusterCopy copy = {};           // with the new names
  std::uint64_t first_number = 0;  // the cluster has given none from here on
  std::uint64_t generation = 0;    // of all its placements
};
auto members(Wire /*wire*/, A<Restoration> auto& of) { return std::tie(of.copy, of.first_number, of.generation); }

struct RestorePlan {
  Restoration restoration = {};
  std::map<std::string, std::string> states = {};  // their new names, by those in the backup
};
/// `now`: of the cluster that gets it. `date` in ns. `chance`: a random number, by which two attempts give other names.
[[nodiscard]] Result<RestorePlan> plan_restore(ClusterCopy backup, const tenancy::Contents& now, std::int64_t date,
                                               std::uint16_t chance);

/// All that `now` has of its tenant, or of all, goes, and what it has comes; keys that are revoked stay so.
/// Errors: `already_exists`, another tenant has one of its users or programs; `unavailable`, the plan is out of date.
[[nodiscard]] Result<std::vector<tenancy::Change>> restoring_changes(const Restoration& restoration,
                                                                     const tenancy::Contents& now);

}  // namespace varpulis::cluster
