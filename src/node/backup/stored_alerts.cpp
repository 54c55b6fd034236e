#include "node/backup/stored_alerts.h"

#include <nlohmann/json.hpp>

#include "alerts/alert_transfer.h"
#include "api_client/path.h"
#include "cluster/transport/json_fields.h"
#include "data/json_tree.h"

namespace varpulis::node {
namespace {

constexpr std::string_view stored_alerts_path = "/api/v1/cluster/stored-alerts";

/// Retries for about a minute, because the coordinator restarts after a restore.
auto until_leader_responds(api_client::Client& coordinator, const auto& request) {
  constexpr int requests_max = 9;
  for (int attempt = 1;; ++attempt) {
    auto result = request();
    const bool is_transient = !result && (result.error().code() == ErrorCode::unavailable ||
                                          result.rejection().status == api_client::status_not_leader);
    if (!is_transient || attempt == requests_max || !coordinator.wait_for_retry()) return result;
  }
}

}  // namespace

transfer::ArchiveSource::OpenAlerts alerts_from(api_client::Client& coordinator) {
  const auto fetch = [&coordinator](const alerts::ExportQuery& query) -> Result<alerts::AlertBatch> {
    const std::string path = fmt::format("{}?tenant={}&after={}&through={}", stored_alerts_path,
                                         api_client::path_part(query.tenant), query.after, query.through);
    const auto bytes = until_leader_responds(coordinator, [&] { return coordinator.fetch(path); });
    if (bytes) return alerts::decode_batch(*bytes);
    if (bytes.rejection().status == 404) return alerts::AlertBatch();  // an earlier release
    return Error(bytes.error()).during("reading the stored alerts");
  };
  return [fetch](const std::string& tenant) { return alerts::encoded_batches(fetch, tenant); };
}

Result<void> restore_alerts(api_client::Client& coordinator, const transfer::ArchiveInput& archive,
                            const tenancy::Contents& restored, std::vector<std::string>& notes) {
  return transfer::read_archive(archive, [&](const journal::Frame& frame) -> Result<void> {
    if (static_cast<transfer::ArchiveKind>(frame.kind) != transfer::ArchiveKind::alerts) return {};
    VARPULIS_TRY(const alerts::AlertBatch batch, alerts::decode_batch(frame.bytes));
    if (!restored.tenants.find(batch.tenant)) return {};
    const auto sent =
        until_leader_responds(coordinator, [&] { return coordinator.upload(stored_alerts_path, frame.bytes); });
    if (!sent) {
      return Error(sent.error().code(),
                   "the pipelines are restored, but not all of their alerts and silences: " + sent.error().message());
    }
    const nlohmann::json response = data::json_tree(*sent);
    for (const nlohmann::json& note : cluster::member_of(response, "notes")) {
      if (note.is_string()) notes.push_back(note.get<std::string>());
    }
    return {};
  });
}

}  // namespace varpulis::node
