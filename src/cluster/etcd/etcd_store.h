#pragma once
// The directory in etcd. One coordinator writes it at a time: opening it begins a term, and ends that of every other one.
#include "cluster/etcd/key_values.h"
#include "tenancy/store.h"

namespace varpulis::cluster {

struct EtcdStoreOptions {
  std::string process;  // a word that no other call of open_etcd_store() has had
  /// Asked between attempts at what has had no answer. False: the store gives up, for good.
  std::function<bool()> goes_on;
  /// A write has failed, as it does once another term has begun, and so will all further ones. Must not wait; may be null.
  std::function<void()> deposed = nullptr;
  /// Of one transaction; larger changes take several. As etcd allows without options.
  std::size_t operations_max = 128, bytes_max = std::size_t{1} << 20U;
};

struct OpenedStore {
  std::unique_ptr<tenancy::Store> store;
  std::uint64_t term = 0;  // 1: the directory is new
};

/// Waits, as the store does. `keys` and `scheduler` outlive the store.
[[nodiscard]] Result<OpenedStore> open_etcd_store(KeyValues& keys, Scheduler& scheduler, EtcdStoreOptions options);

/// What a store has to be given to hold all of `contents`.
[[nodiscard]] std::vector<tenancy::Change> changes_that_make(const tenancy::Contents& contents);

}  // namespace varpulis::cluster
