#pragma once
// The record that says which coordinator leads: a key of etcd, or a Lease of Kubernetes.
#include <string>

#include "cluster/scheduler.h"

namespace varpulis::cluster {

/// For one thread, which waits for each call, for a few seconds at most.
class Lease {
 public:
  struct Record {
    std::string holder = {};        // the name of a coordinator; empty: it is free
    std::string url = {};           // at which the others reach that one
    std::int64_t duration = 0;      // ns
    std::uint64_t transitions = 0;  // from one holder to the next
    std::string version = {};       // another one after each write; empty: there is no record
  };

  virtual ~Lease() = default;
  [[nodiscard]] virtual Result<Record> read() = 0;
  /// Only if the stored one has `record.version`. Gives the new version; none: it has another one.
  [[nodiscard]] virtual Result<std::optional<std::string>> write(const Record& record) = 0;
};

}  // namespace varpulis::cluster
