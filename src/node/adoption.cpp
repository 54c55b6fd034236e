#include "node/adoption.h"

#include "cluster/etcd/etcd_store.h"
#include "journal/disk.h"
#include "node/directory.h"
#include "os/file_system.h"
#include "tenancy/make_command.h"

namespace varpulis::node {
namespace {

constexpr const char* adopted_records = "/adopted.db";

Result<void> check_adoptable(const tenancy::Contents& contents, const Secret& cluster_key) {
  for (const auto& move : contents.moves.all()) {
    if (!move->has_state() && move->state != tenancy::Move::State::leaving) continue;
    return Error(ErrorCode::unavailable,
                 fmt::format("cannot adopt the server: the move of pipeline '{}' is unfinished. Hint: start the server "
                             "and check `varpulis moves`",
                             move->program.name));
  }
  // A coordinator revokes the previous --api-key when it starts with another one.
  for (const auto& key : contents.keys.all()) {
    if (key->prefix.empty() && key->revoked_at == 0 && key->hash != tenancy::hash_of(cluster_key.reveal()) &&
        contents.tenants.find(key->tenant)->name == tenancy::own_tenant_name)
      return Error(ErrorCode::permission_denied,
                   "cannot adopt the server: --api-key is missing or differs from the server's. Hint: pass the key "
                   "that the server was last started with");
  }
  return {};
}

/// Records in the directory and in the worker's ledger that this node has the state of each pipeline.
Result<std::size_t> place_adopted_pipelines(Adoption& adoption, const std::string& records) {
  VARPULIS_TRY(const auto store, tenancy::open_sqlite_store(records));
  VARPULIS_TRY(const tenancy::Contents contents, store->read());
  VARPULIS_CHECK(check_adoptable(contents, adoption.machine.cluster.key));
  // A server of any release rejects a directory with this file, so none starts without its state.
  VARPULIS_CHECK(write_private(adoption.directory + "/worker", role_file, "This server has become a cluster node.\n"));
  cluster::Ledger::Contents held{.machine = adoption.machine.name, .disk = adoption.machine.id};
  std::vector<tenancy::Change> changes;
  // An interrupted attempt may have used another --name.
  for (const auto& each : contents.machines.all()) changes.emplace_back(tenancy::Removed<tenancy::Machine>{each->id});
  changes.emplace_back(std::make_shared<const tenancy::Machine>(tenancy::Machine{.id = held.machine}));
  for (const auto& program : contents.programs.all()) {
    if (program->tenant == tenancy::administration) continue;  // only its copies run
    const std::string id = tenancy::placement_id(program->id, program->number);
    const auto earlier = contents.placements.find(id);
    changes.emplace_back(std::make_shared<const tenancy::Placement>(
        tenancy::Placement{.id = id,
                           .created_at = program->created_at,
                           .program = program->id,
                           .owner = program->tenant,
                           .turn = held.programs.size(),
                           .has_files = earlier ? earlier->has_files : adoption.uses_files(*program),
                           .machine = held.machine,
                           .generation = 1,
                           .number = program->number}));
    held.programs[program->id] = {.state = id, .number = program->number};
  }
  VARPULIS_CHECK(store->write(changes));
  VARPULIS_TRY(const auto ledger, cluster::Ledger::open(std::move(adoption.ledger_store), held));
  VARPULIS_CHECK(ledger->change([&held](cluster::Ledger::Contents& stored) { stored = held; }));
  return held.programs.size();
}

Result<void> rename_if_present(const std::string& from, const std::string& to) {
  if (!os::exists(from)) return {};
  if (const std::error_code error = os::rename_file(from, to)) return os::file_error("move", from, error);
  const std::unique_ptr<journal::Disk> disk = journal::system_disk();
  VARPULIS_CHECK(disk->sync_folder(to.substr(0, to.rfind('/') + 1)));
  return disk->sync_folder(from.substr(0, from.rfind('/') + 1));
}

}  // namespace

bool has_server_state(const std::string& directory) {
  const auto has = [&directory](std::string_view name) { return os::exists(fmt::format("{}/{}", directory, name)); };
  return has(directory_file) && !has("coordinator/id") && !has("coordinator/coordinator");
}

Result<std::size_t> adopt_server(Adoption adoption) {
  const std::string root = adoption.directory, worker = root + "/worker", coordinator = root + "/coordinator";
  const std::string records = fmt::format("{}/{}", root, directory_file);
  VARPULIS_TRY(const std::size_t pipelines, place_adopted_pipelines(adoption, records));
  VARPULIS_CHECK(make_private_folder(coordinator));
  for (const char* name : {"/journal", "/programs", "/tenants"})
    VARPULIS_CHECK(rename_if_present(root + name, worker + name));
  for (const char* name : {"/audit", "/alerts.db", "/alerts.db-wal", "/alerts.db-shm", "/alerts.db-journal"})
    VARPULIS_CHECK(rename_if_present(root + name, coordinator + name));
  // These two complete the adoption. The node file fixes the name and the key that the records refer to.
  VARPULIS_CHECK(adoption.save_node());
  VARPULIS_CHECK(rename_if_present(records, coordinator + adopted_records));
  return pipelines;
}

Result<void> import_adopted_records(const std::string& directory, tenancy::Store& store) {
  const std::string path = directory + adopted_records;
  if (!os::exists(path)) return {};
  VARPULIS_TRY(const tenancy::Contents present, store.read());
  // Otherwise an earlier term has imported them: no other node can join before that.
  if (present.tenants.all().empty()) {
    VARPULIS_TRY(const auto adopted, tenancy::open_sqlite_store(path));
    VARPULIS_TRY(const tenancy::Contents contents, adopted->read());
    VARPULIS_CHECK(store.write(cluster::changes_that_make(contents)));
  }
  return rename_if_present(path, path + ".imported");
}

}  // namespace varpulis::node
