#include "node/nats/cluster_storage.h"

#include "base/hinted_message.h"
#include "cluster/transport/jetstream_store.h"
#include "journal/small_objects.h"
#include "node/directory.h"
#include "node/random.h"
#include "node/security/certificates.h"

namespace varpulis::node {

Result<void> check_store(const cluster::StorageAccess& access, const std::string& cluster_id, StoreOpener open_store,
                         std::function<bool()> is_cancelled) {
  if (access.checkpoints == cluster::jetstream_place) return {};
  VARPULIS_TRY(const std::unique_ptr<journal::ObjectStore> store,
               open_store(access.checkpoints, access.s3_url, std::move(is_cancelled)));
  const Result<std::string> owner = read_object(*store, std::string(store_marker));
  if (owner && *owner == cluster_id) return {};
  if (!owner && owner.error().code() == ErrorCode::cancelled) return owner.error();
  return Error(
      ErrorCode::unavailable,
      fmt::format("this node cannot use the coordinator's --checkpoint-store {}: {}. Hint: {}", access.checkpoints,
                  owner ? "the store belongs to another cluster" : without_hint(owner.error().message()),
                  owner ? "make that location refer to the same shared directory or S3 bucket as on the coordinator"
                        : "mount the shared directory at that path, or configure S3 credentials for this worker"));
}

Result<std::vector<cluster::NatsServer>> servers_of(const cluster::StorageAccess& access, const std::string& folder,
                                                    const std::string& coordinator) {
  if (!access.authority.empty()) {
    VARPULIS_CHECK(write_private(folder, "nats-authority.pem", access.authority));
    VARPULIS_CHECK(write_private(folder, "nats-client.pem", with_private_key(access.certificate, access.key)));
  }
  std::vector<cluster::NatsServer> servers;
  for (const std::string& url : access.servers) {
    VARPULIS_TRY(cluster::NatsServer server, cluster::NatsServer::of(url));
    if (server.address.host.empty()) server.address.host = coordinator;
    if (!access.authority.empty()) {
      server.address.tls = net::Tls{
          .ca_file = folder + "/nats-authority.pem", .certificate_file = folder + "/nats-client.pem", .key_file = {}};
      server.certified_as = nats_certified_name;
    }
    servers.push_back(std::move(server));
  }
  if (servers.empty())
    return Error(ErrorCode::invalid_argument, "no NATS server is configured. Hint: list at least one URL in --nats");
  return servers;
}

ClusterStorage::ClusterStorage(net::Loop& loop, cluster::Scheduler& scheduler,
                               const std::vector<cluster::NatsServer>& servers, cluster::StorageAccess access,
                               const std::string& cluster_id, std::string folder, std::string coordinator,
                               StoreOpener open_store)
    : loop_(loop),
      folder_(std::move(folder)),
      coordinator_(std::move(coordinator)),
      is_external_(access.authority.empty()),
      access_(std::move(access)),
      servers_(servers),
      stream_(loop, servers, random_digits(8)),
      checkpoints_(
          access_.checkpoints != cluster::jetstream_place
              ? nullptr
              : std::make_unique<cluster::JetStream>(loop, servers, random_digits(8), cluster::JetStream::checkpoints)),
      storage_{.stream = stream_,
               .open_store = [this, first = access_, cluster_id,
                              open_store](const std::string& state) -> Result<std::unique_ptr<journal::ObjectStore>> {
                 if (checkpoints_) return cluster::jetstream_store(*checkpoints_, storage_.scheduler, state);
                 const auto is_closed = [this] { return is_closed_.load(); };
                 // Each time: where a folder is not mounted, checkpoints would count that no other machine has.
                 VARPULIS_CHECK(check_store(first, cluster_id, open_store, is_closed));
                 return open_store(fmt::format("{}/{}", first.checkpoints, state), first.s3_url, is_closed);
               },
               .scheduler = scheduler,
               .open_task_stream = [this](std::uint32_t number) -> const cluster::Storage& {
                 return connect(number).storage;
               }} {}

const ClusterStorage::TaskConnection& ClusterStorage::connect(std::uint32_t number) {
  const MutexLock lock(mutex_);
  if (const auto found = task_connections_.find(number); found != task_connections_.end()) return found->second;
  // Otherwise the first server would relay the messages of all streams.
  std::vector<cluster::NatsServer> servers = servers_;
  std::ranges::rotate(servers, servers.begin() + static_cast<std::ptrdiff_t>(number % servers.size()));
  auto stream = std::make_unique<cluster::JetStream>(loop_, std::move(servers), random_digits(8),
                                                     cluster::JetStream::journal_stream(number));
  if (is_closed_) stream->close();
  cluster::Storage view{.stream = *stream, .open_store = storage_.open_store, .scheduler = storage_.scheduler};
  return task_connections_.emplace(number, TaskConnection{.stream = std::move(stream), .storage = std::move(view)})
      .first->second;
}

std::size_t ClusterStorage::server_count() const {
  const MutexLock lock(mutex_);
  return servers_.size();
}

Result<std::unique_ptr<ClusterStorage>> ClusterStorage::open(net::Loop& loop, cluster::Scheduler& scheduler,
                                                             const cluster::StorageAccess& access,
                                                             const std::string& cluster_id, const std::string& folder,
                                                             const std::string& coordinator, StoreOpener open_store) {
  VARPULIS_TRY(const std::vector<cluster::NatsServer> servers, servers_of(access, folder, coordinator));
  return std::unique_ptr<ClusterStorage>(
      new ClusterStorage(loop, scheduler, servers, access, cluster_id, folder, coordinator, open_store));
}

Result<void> ClusterStorage::renew(const cluster::StorageAccess& access) {
  if (access == access_) return {};
  VARPULIS_TRY(const std::vector<cluster::NatsServer> servers, servers_of(access, folder_, coordinator_));
  stream_.set_servers(servers);
  if (checkpoints_) checkpoints_->set_servers(servers);
  access_ = access;
  const MutexLock lock(mutex_);
  servers_ = servers;
  for (const auto& [number, each] : task_connections_) each.stream->set_servers(servers);
  return {};
}

void ClusterStorage::close() {
  is_closed_ = true;
  stream_.close();
  if (checkpoints_) checkpoints_->close();
  const MutexLock lock(mutex_);
  for (const auto& [number, each] : task_connections_) each.stream->close();
}

}  // namespace varpulis::node
