#pragma once
// What one of several coordinators has while it leads. Each term is like a start of a single coordinator.
#include "apps/varpulis/cluster/members/membership.h"
#include "journal/object_store.h"

namespace varpulis::app {

/// All outlives the term.
struct Term {
  std::uint64_t number = 0;
  Membership& membership;
  journal::ObjectStore& shared;  // in place of the folder `coordinator` of a single one
  std::string secret;            // which the coordinators show each other
};

}  // namespace varpulis::app
