#pragma once
// What a worker notes on its own disk: who it is, and which states it has there.
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/mutex.h"
#include "journal/object_store.h"

namespace varpulis::cluster {

/// Any thread. A change is on the disk when its call returns.
class Ledger {
 public:
  /// A state in the journal and the folder of a program.
  struct Entry {
    std::string state;
    std::uint32_t number = 0;
  };
  struct Contents {
    std::uint64_t form = 1;
    std::string machine = {}, disk = {}, cluster = {};  // as in Registration
    std::map<std::string, Entry> programs = {};
    std::uint64_t term = 0;                      // the highest of a workload
    std::vector<std::string> coordinators = {};  // as they have last named themselves
  };

  /// A new one has the contents `fresh`.
  [[nodiscard]] static Result<std::unique_ptr<Ledger>> open(std::unique_ptr<journal::ObjectStore> folder,
                                                            Contents fresh);

  [[nodiscard]] Contents contents() const;
  [[nodiscard]] Result<void> change(const std::function<void(Contents& contents)>& change);

 private:
  Ledger(std::unique_ptr<journal::ObjectStore> folder, Contents contents)
      : folder_(std::move(folder)), contents_(std::move(contents)) {}

  mutable Mutex mutex_;
  const std::unique_ptr<journal::ObjectStore> folder_;
  Contents contents_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
