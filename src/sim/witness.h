#pragma once
// Whether the directory in etcd keeps what was acknowledged: each term has to find all of that, and of a change whose
// end is unknown all or nothing.
#include "sim/world.h"
#include "tenancy/store.h"

namespace varpulis::sim {

class Witness {
 public:
  /// It keeps `acknowledged` up to date. Both outlive it.
  Witness(World& world, tenancy::Contents& acknowledged) : world_(world), acknowledged_(acknowledged) {}

  /// The same store, watched. It outlives the result.
  [[nodiscard]] std::unique_ptr<tenancy::Store> watch(std::unique_ptr<tenancy::Store> store, std::uint64_t term);

 private:
  class Watched;
  struct Attempt {
    std::vector<tenancy::Change> changes;
    bool is_found = false;  // by the next term
  };

  void see(std::uint64_t term, const tenancy::Contents& found);

  World& world_;
  tenancy::Contents& acknowledged_;
  std::uint64_t term_ = 0;         // the highest that has read the directory
  std::shared_ptr<Attempt> open_;  // of that term; null: all are acknowledged
};

}  // namespace varpulis::sim
