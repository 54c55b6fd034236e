#pragma once
// What the processes of a cluster find around them.
#include "alerts/alert_file.h"
#include "cluster/etcd/etcd_store.h"
#include "cluster/link.h"
#include "cluster/storage/storage.h"
#include "sim/key_server.h"
#include "sim/objects.h"
#include "sim/programs.h"
#include "sim/stream_server.h"
#include "sim/witness.h"

namespace varpulis::sim {

class CoordinatorProcess;
class Leader;
class WorkerProcess;

/// What three coordinators have in place of a disk.
struct Etcd {
  KeyServer keys;
  Witness witness;
  cluster::EtcdStoreOptions store;
};

struct Site {
  static constexpr const char* store_machine = "store";
  static constexpr const char* only_tenant = "tenant";

  World& world;
  Plans& plans;
  std::vector<std::string> coordinator_machines;
  Network network{world};
  StreamServer stream{world, network};
  std::map<std::string, Objects> checkpoints = {};  // by state
  alerts::AlertFile alerts{{}, nullptr};            // in memory; all coordinators share it, and it never loses a change
  bool is_stream_nearly_full = false;
  bool has_idle_clock = true;        // false: only events advance the time of pipelines
  tenancy::Contents directory = {};  // on the disk of the only coordinator; with several, as far as it is acknowledged
  std::unique_ptr<Etcd> etcd = nullptr;
  Leader* leader = nullptr;  // of the last term, which may have ended; null: there has been none
  // The last process that was started at each address; it may be dead.
  std::map<std::string, CoordinatorProcess*> coordinators = {};
  std::map<std::string, WorkerProcess*> workers = {};
  std::map<std::string, std::uint64_t> acknowledging = {};  // by program: the highest generation that has taken events
};

/// The ways of one process to workers, stream and store.
class Connections final : public cluster::Link {
 public:
  Connections(Site& site, Process& process);

  void send(const cluster::Endpoint& worker, std::string_view name, std::string bytes,
            cluster::Done<std::string> done) override;
  [[nodiscard]] const cluster::Storage& storage() const { return storage_; }

 private:
  [[nodiscard]] Result<void> reach_store(bool writes);

  Site& site_;
  Process& process_;
  const std::unique_ptr<cluster::Stream> stream_;
  const cluster::Storage storage_;
};

}  // namespace varpulis::sim
