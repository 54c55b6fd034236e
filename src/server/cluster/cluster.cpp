#include "server/cluster/cluster.h"

#include "cluster/releases.h"
#include "server/cluster/peers.h"
#include "tenancy/limits.h"

namespace varpulis::server {
namespace {

cluster::Coordinator::Options with_peer_levels(cluster::Coordinator::Options options, const node::PeerWatch* peers) {
  if (peers == nullptr) return options;
  options.coordinator_below = [peers](std::uint64_t level) {
    for (const node::Member& each : peers->members()) {
      if (each.feature_level < level) return each.name;
    }
    return std::string();
  };
  return options;
}

bool needs_task_features(const tenancy::Change& change) {
  if (const auto* const program = std::get_if<std::shared_ptr<const tenancy::Program>>(&change))
    return (*program)->partitioning.is_independent;
  const auto* const placement = std::get_if<std::shared_ptr<const tenancy::Placement>>(&change);
  return placement != nullptr && (*placement)->journal_stream != 0;
}

Result<void> check_upgraded_for_sources(Cluster& nodes, const std::vector<tenancy::Change>& changes) {
  const auto check = [&nodes](const auto& record) -> Result<void> {
    if constexpr (requires { record->source; }) return check_upgraded_for_source(&nodes, record->source);
    else return {};
  };
  for (const tenancy::Change& each : changes) VARPULIS_CHECK(std::visit(check, each));
  return {};
}

}  // namespace

Cluster::Cluster(const Parts& parts, Options options)
    : parts_(parts),
      registry_(parts.directory),
      coordinator_(registry_, parts.scheduler, parts.link,
                   with_peer_levels(std::move(options.coordinator), parts.peers)),
      snapshots_(parts.directory, coordinator_, options.run, options.snapshot_ttl),
      workers_(coordinator_, {.compile = [this](const hosting::Assignment& program) { return compile(program); },
                              .check_connectors = std::move(options.check_connectors),
                              .run = std::move(options.run),
                              .release = std::move(options.release)}),
      scaling_(std::move(options.scaling), parts.outside, coordinator_.options().tell),
      chat_(std::move(options.chat), parts.outside, parts.scheduler),
      note_former_cluster_(std::move(options.note_former_cluster)),
      health_(std::move(options.health)) {
  coordinator_.workloads().set_welcome(coordinator_.options().welcome);
}

void Cluster::prepare_close() {
  ends_soon_ = true;
  coordinator_.workloads().close();
  snapshots_.close();
}

void Cluster::close() {
  ends_soon_ = true;
  workers_.close();
  snapshots_.close();
  coordinator_.stop();
}

void Cluster::look_after() {
  // Until the workers have had the time to report, all of them look as if they were missing.
  scaling_.look_after(coordinator_, coordinator_.options().policy.timeout);
}

Result<void> Cluster::replace_directory(const std::string& origin,
                                        const cluster::ReplaceableStore::Replacement& replacement) {
  if (parts_.store == nullptr)
    return Error(ErrorCode::invalid_argument,
                 "cannot restore to a coordinator without persistent state. Hint: start it with --state-dir");
  const Result<void> upgraded = coordinator_.check_upgraded_for_tasks();
  return parts_.store->replace(parts_.directory,
                               [&](const tenancy::Contents& now) -> Result<std::vector<tenancy::Change>> {
                                 VARPULIS_TRY(std::vector<tenancy::Change> changes, replacement(now));
                                 VARPULIS_CHECK(check_upgraded_for_sources(*this, changes));
                                 if (!upgraded && std::ranges::any_of(changes, needs_task_features))
                                   return Error(ErrorCode::invalid_argument, upgraded.error().message());
                                 if (!origin.empty() && origin != coordinator_.options().welcome.cluster)
                                   VARPULIS_CHECK(note_former_cluster_(origin));
                                 return changes;
                               });
}

node::CoordinatorHealth Cluster::health() const {
  return parts_.peers != nullptr ? parts_.peers->standing().health : health_();
}

std::optional<node::EngineStatus> Cluster::engine() const {
  return parts_.journals == nullptr ? std::nullopt : std::optional(parts_.journals->status());
}

Result<cluster::RemoteWorkers::Compiled> Cluster::compile(const hosting::Assignment& program) const {
  Compiler::Compiled compiled = parts_.compiler.compile(program.owner, program.name, program.source);
  if (!compiled.plan) return Error(ErrorCode::invalid_data, std::move(compiled.mistakes.message));
  for (const auto& model : records<tenancy::Model>(program.owner)) std::erase(compiled.files, model->file());
  return cluster::RemoteWorkers::Compiled{.plan = std::move(compiled.plan), .local_files = std::move(compiled.files)};
}

std::string_view status_word(const cluster::MachineView& machine) {
  return machine.is_lost() ? "unhealthy" : machine.record->is_draining ? "draining" : "ready";
}

std::uint64_t events_of(const cluster::MachineView& machine) {
  std::uint64_t events = 0;
  if (!machine.report) return events;
  for (const cluster::TaskReport& task : machine.report->tasks) events += task.status ? task.status->events : 0;
  return events;
}

Result<void> check_upgraded(Cluster* nodes, std::string_view feature) {
  if (nodes == nullptr) return {};
  const auto check_node = [feature](const std::string& who, const std::string& release) -> Result<void> {
    if (release.empty() || !cluster::is_later_release("0.3.0", release)) return {};
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{} runs release {}, which does not support {}. Hint: finish the upgrade of all nodes, or "
                             "remove this node if it is permanently down",
                             who, release, feature));
  };
  const cluster::View view = nodes->coordinator().machines();
  for (const cluster::MachineView& each : view.machines) {
    VARPULIS_CHECK(check_node("worker " + each.id(), each.record->release));
  }
  if (nodes->parts().peers == nullptr) return {};
  const node::PeerStanding standing = nodes->parts().peers->standing();
  for (const node::CoordinatorView& each : standing.all) {
    VARPULIS_CHECK(check_node("coordinator " + each.name, each.release));
  }
  return {};
}

Result<void> check_upgraded_for_source(Cluster* nodes, std::string_view source) {
  if (nodes == nullptr || source.size() <= tenancy::text_bytes_max) return {};
  const auto& coordinator_below = nodes->coordinator().options().coordinator_below;
  const std::string older = coordinator_below ? coordinator_below(cluster::row_parts_feature_level) : "";
  if (older.empty()) return {};
  return Error(ErrorCode::invalid_argument,
               fmt::format("coordinator {} runs an older build, which does not support programs above 1 MiB. Hint: "
                           "finish the upgrade of all nodes, or remove this node if it is permanently down",
                           older));
}

Result<void> check_upgraded_for(Cluster* nodes, const tenancy::Partitioning& partitioning) {
  if (partitioning.is_independent && nodes != nullptr) return nodes->coordinator().check_upgraded_for_tasks();
  if (partitioning.count <= 1 && !partitioning.is_automatic()) return {};
  return check_upgraded(nodes, "partitioned pipelines");
}

}  // namespace varpulis::server
