#pragma once
// A tenant's limit of events in a second holds for the whole cluster: each machine with programs of it gets a share.
#include <map>
#include <string>

#include "base/mutex.h"
#include "base/time.h"

namespace varpulis::cluster {

/// Machines that use less than an equal part get what they use and some more; the others divide the rest. Any thread.
class Shares {
 public:
  /// The machine has taken so many events of the tenant since its last call. Gives its share from now on, at least 1.
  [[nodiscard]] std::uint64_t renew(const std::string& tenant, const std::string& machine, std::uint64_t events,
                                    std::uint64_t limit, std::int64_t now);

 private:
  struct Use {
    std::int64_t since = 0, heard_at = 0;
    std::uint64_t events = 0;  // since then
    double demand = 0;         // events in a second; infinite where it has used up its share
    double share = 0;
  };

  Mutex mutex_;
  std::map<std::string, std::map<std::string, Use>> uses_ VARPULIS_GUARDED_BY(mutex_);  // by tenant and machine
};

}  // namespace varpulis::cluster
