#pragma once
#include "cluster/scheduler.h"
#include "tenancy/contents.h"

namespace varpulis::cluster {

/// The directory, as tenancy::Directory has these functions; in the simulator without its thread.
class Registry {
 public:
  virtual ~Registry() = default;
  virtual void read(const std::function<void(const tenancy::Contents& contents)>& look) const = 0;
  virtual void apply(tenancy::Command command, Done<void> done) = 0;
};

}  // namespace varpulis::cluster
