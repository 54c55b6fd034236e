#include "node/backup/state_access.h"

#include "base/hinted_message.h"
#include "net/http_client.h"

namespace varpulis::node {

Result<cluster::OfferedCopy> fetch_copy(api_client::Client& server, bool with_models) {
  constexpr int copy_fetches_max = 9;  // with the pauses between them, about a minute
  for (int attempt = 1;; ++attempt) {
    const auto bytes = server.fetch(with_models ? "/api/v1/cluster/backup" : "/api/v1/cluster/backup?models=false");
    if (bytes) return cluster::wire_value<cluster::OfferedCopy>(*bytes);
    if (bytes.error().code() == ErrorCode::not_found)
      return Error(
          ErrorCode::not_found,
          fmt::format("{} is a standalone server, not a cluster. Hint: use `varpulis backup` or `varpulis restore`",
                      server.url()));
    const bool may_pass =
        bytes.error().code() == ErrorCode::unavailable || bytes.rejection().status == api_client::status_not_leader;
    if (!may_pass || attempt == copy_fetches_max || !server.wait_for_retry()) return bytes.error();
  }
}

Result<void> StateAccess::open(const cluster::OfferedCopy& offer, const std::string& server) {
  constexpr std::int64_t state_access_patience = 30 * ns_per_s;
  if (!offer.storage)
    return Error(ErrorCode::invalid_argument,
                 "the backup contains pipeline state, but this cluster has no checkpoint store. Hint: start the "
                 "coordinators with "
                 "--checkpoint-store, or use `varpulis restore`");
  VARPULIS_CHECK(check_store(*offer.storage, offer.copy.cluster, context_.open_store,
                             [this] { return context_.interrupted.load(); }));
  VARPULIS_TRY(const net::HttpUrl url, net::HttpUrl::parse(server));
  VARPULIS_TRY(storage_, ClusterStorage::open(loop_, threads_, *offer.storage, offer.copy.cluster, context_.scratch,
                                              url.server.host, context_.open_store));
  for (const std::int64_t end = threads_.now() + state_access_patience;; threads_.pause(100 * ns_per_ms)) {
    const auto measures =
        threads_.awaited<cluster::JetStream::Measures>([this](const auto& done) { storage_->stream().measure(done); });
    if (measures) return {};
    if (threads_.now() >= end || context_.interrupted)
      return Error(ErrorCode::unavailable,
                   fmt::format("cannot access JetStream from this host: {}. Hint: check `varpulis cluster status`, and "
                               "run this command on a cluster node "
                               "with a coordinator as --server",
                               without_hint(measures.error().message())));
  }
}

}  // namespace varpulis::node
