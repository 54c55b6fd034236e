// The coordinator's part of `varpulis cluster backup` and `restore`: the directory and the models. The command itself reads
// and writes the states.
#include "cluster/backup/cluster_archive.h"
#include "cluster/backup/restoration.h"
#include "cluster/etcd/etcd_store.h"
#include "cluster/worker/move.h"
#include "server/cluster/handlers.h"

namespace varpulis::server {
namespace {

/// The command replicates all pipelines of a single server, and cannot tell which of them use local files.
Result<void> check_replicable(const Compiler& compiler, const cluster::ClusterCopy& copy) {
  if (!copy.cluster.starts_with(cluster::server_origin)) return {};
  VARPULIS_TRY(const tenancy::Contents contents, cluster::contents_in(copy));
  for (const auto& program : contents.programs.all()) {
    const std::vector<std::string> files = compiler.compile(program->tenant, program->name, program->source).files;
    if (files.empty()) continue;
    return Error(
        ErrorCode::invalid_argument,
        fmt::format(
            "the pipeline {} uses local files ({}), so its state cannot be replicated. Hint: use `varpulis restore`",
            program->name, fmt::join(files, ", ")));
  }
  return {};
}

Result<void> restore_models(Services& services, const cluster::ClusterCopy& copy,
                            const std::vector<tenancy::Change>& changes) {
  for (const tenancy::Change& change : changes) {
    const auto* const model = std::get_if<std::shared_ptr<const tenancy::Model>>(&change);
    const auto file = model == nullptr ? copy.models.end() : copy.models.find((*model)->id);
    if (file != copy.models.end()) VARPULIS_CHECK(keep_model(services, **model, file->second));
  }
  return {};
}

}  // namespace

void give_cluster_copy(Services& services, const CallPtr& call) {
  Cluster& cluster = *services.cluster;
  if (cluster.is_replaced())
    return call->refuse(503, "unavailable",
                        "the coordinator is restarting after a restore. Hint: retry in a few seconds");
  const cluster::Welcome welcome =
      cluster.coordinator().workloads().welcome().value_or(cluster.coordinator().options().welcome);
  cluster::OfferedCopy offer{.copy = {.cluster = welcome.cluster, .taken_at = services.clock.date()},
                             .storage = welcome.storage};
  std::vector<tenancy::Change> records;
  std::vector<std::shared_ptr<const tenancy::Model>> models;
  services.directory.read([&](const tenancy::Contents& contents) {
    records = cluster::changes_that_make(contents);
    models = contents.models.all();
  });
  offer.copy.rows = cluster::rows_of(records);
  if (call->query_value("models") == "false") models.clear();
  for (const auto& model : models) {
    if (model->hash.empty()) continue;
    Result<std::string> bytes = verified_bytes_of(cluster, *model);
    if (!bytes) return call->refuse(bytes.error());
    offer.copy.models[model->id] = std::move(*bytes);
  }
  call->answer_bytes(cluster::wire_bytes(offer));
}

void save_for_backup(Services& services, const CallPtr& call) {
  const std::string& id = call->parameters.front();
  const auto located = services.cluster->coordinator().locate(id);
  if (!located)
    return call->refuse(404, "pipeline_not_found",
                        fmt::format("pipeline not found: {}. Hint: `varpulis cluster status --json` lists "
                                    "the pipelines and their ids",
                                    id));
  if (!located->machine || located->machine->is_silent || !located->placement.runs())
    return call->answer(200, R"({"saved": false})");
  services.cluster->coordinator().link().call(located->machine->endpoint,
                                              cluster::PullCall{.program = id, .step = cluster::PullCall::Step::save},
                                              [call](const Result<cluster::PullCall::Answer>& saved) {
                                                call->answer(200, JsonObject().set("saved", saved.ok()).text());
                                              });
}

void take_restoration(Services& services, const CallPtr& call) {
  const auto restoration = cluster::wire_value<cluster::Restoration>(call->body);
  if (!restoration || restoration->copy.rows.empty() || restoration->generation == 0)
    return call->refuse(400, "invalid_request",
                        "the request body is not a valid cluster restore. Hint: use `varpulis cluster restore`");
  const cluster::ClusterCopy& copy = restoration->copy;
  call->entry->target = copy.tenant.empty() ? "cluster" : copy.tenant;
  if (const Result<void> checked = check_replicable(services.cluster->parts().compiler, copy); !checked)
    return call->refuse(checked.error());
  const Result<void> restored = services.cluster->replace_directory(
      copy.tenant.empty() ? copy.cluster : std::string(),
      [&](const tenancy::Contents& now) -> Result<std::vector<tenancy::Change>> {
        VARPULIS_TRY(std::vector<tenancy::Change> changes, cluster::restoring_changes(*restoration, now));
        VARPULIS_CHECK(restore_models(services, copy, changes));
        return changes;
      });
  if (!restored) return call->refuse(restored.error());
  call->answer(200, R"({"restored": true})");
}

}  // namespace varpulis::server
