#include "apps/varpulis/cluster/coordination.h"

#include <filesystem>

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cluster/small_objects.h"
#include "apps/varpulis/server/server_parts.h"
#include "apps/varpulis/server/server_settings.h"
#include "hosting/connector_check.h"
#include "net/http_client.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t stream_look_interval = 250 * ns_per_ms, stream_start_patience = 5 * ns_per_s;
constexpr double stream_full_from = 0.8, stream_free_from = 0.7;
/// Beyond --journal-size, for what workers append until they hear that it is full. A stream without any room could not take the
/// message that names a checkpoint, which alone makes room.
constexpr std::uint64_t stream_reserve = std::uint64_t{256} << 20U;
constexpr std::string_view stream_marker = "stream-was-made";

Error misused(std::string message) { return {ErrorCode::invalid_argument, std::move(message)}; }

std::uint64_t journal_bytes_of(const Invocation& invocation) {
  return static_cast<std::uint64_t>(invocation.integer("journal-size")) << 20U;
}

server::Cluster::Options cluster_options_of(const Invocation& invocation) {
  using cluster::Strategy;
  const std::string placement = invocation.text("placement");
  return {.coordinator = {.welcome = {.cluster = {}, .report_interval = invocation.duration_ns("heartbeat-interval")},
                          .policy = {.strategy = placement == "spread"         ? Strategy::spread
                                                 : placement == "least-loaded" ? Strategy::least_loaded
                                                                               : Strategy::round_robin,
                                     .timeout = invocation.duration_ns("heartbeat-timeout")},
                          .tell = nullptr},
          .check_connectors = nullptr,
          .run = random_digits(8),
          .scaling = {.workers_min = static_cast<std::uint64_t>(invocation.integer("scaling-min-workers")),
                      .workers_max = static_cast<std::uint64_t>(invocation.integer("scaling-max-workers")),
                      .up_threshold = invocation.real("scaling-up-threshold"),
                      .down_threshold = invocation.real("scaling-down-threshold"),
                      .webhook = invocation.text("scaling-webhook-url")},
          .chat = {.endpoint = invocation.text("llm-endpoint"),
                   .model = invocation.text("llm-model"),
                   .key = invocation.text("llm-api-key"),
                   .provider = invocation.text("llm-provider")}};
}

}  // namespace

Result<void> check_coordinator_options(const Invocation& invocation) {
  if (invocation.duration_ns("heartbeat-interval") <= 0 ||
      invocation.duration_ns("heartbeat-timeout") < 2 * invocation.duration_ns("heartbeat-interval"))
    return misused("--heartbeat-timeout is twice --heartbeat-interval at least, so that one lost report moves nothing");
  for (const std::string_view name : {"nats", "nats-server", "nats-port", "nats-replicas", "journal-size"}) {
    if (invocation.gave(name) && !invocation.has("checkpoint-store"))
      return misused(fmt::format(
          "--{} belongs to --checkpoint-store: name a folder that all machines share, or s3://BUCKET/PREFIX", name));
  }
  for (const std::string_view name : {"nats-server", "nats-port"}) {
    if (invocation.gave(name) && invocation.has("nats"))
      return misused(fmt::format("--{} is for the coordinator's own nats-server, and with --nats it has none", name));
  }
  if (invocation.integer("nats-replicas") > 1 && !invocation.has("nats"))
    return misused("--nats-replicas needs as many servers: name them by --nats");
  if (invocation.has("checkpoint-store") && !invocation.has("state-dir"))
    return misused(
        "--checkpoint-store needs --state-dir: a coordinator that forgets its pipelines has no use for their states");
  if (invocation.real("scaling-up-threshold") <= invocation.real("scaling-down-threshold") ||
      invocation.real("scaling-down-threshold") < 0)
    return misused("--scaling-up-threshold is above --scaling-down-threshold, and that is 0 at least");
  if (invocation.has("scaling-webhook-url") && invocation.integer("scaling-min-workers") == 0)
    return misused("--scaling-webhook-url needs --scaling-min-workers, without which nothing is recommended");
  for (const std::string_view name : {"scaling-webhook-url", "llm-endpoint"}) {
    if (const auto url = net::HttpUrl::parse(invocation.text(name)); invocation.has(name) && !url)
      return misused(fmt::format("--{}: {}", name, url.error().message()));
  }
  return {};
}

Coordination::Coordination(const Parts& parts)
    : parts_(parts),
      folder_(parts.invocation.has("state-dir")
                  ? std::filesystem::absolute(std::filesystem::path(parts.invocation.text("state-dir")) /
                                              coordinator_folder)
                        .string()
                  : std::string()),
      threads_(parts.clock),
      machines_(parts.loop, machine_tls_of(parts.invocation)),
      outside_(parts.loop, {}) {}

Result<std::unique_ptr<Coordination>> Coordination::open(const Parts& parts, const std::string& own_tenant,
                                                         catalog::PermissionsPtr permissions) {
  VARPULIS_CHECK(check_coordinator_options(parts.invocation));
  std::unique_ptr<Coordination> own(new Coordination(parts));
  server::Cluster::Options options = cluster_options_of(parts.invocation);
  cluster::Welcome& welcome = options.coordinator.welcome;
  VARPULIS_TRY(welcome.cluster, own->find_id());
  welcome.own_tenant = own_tenant;
  if (parts.term != nullptr) options.coordinator.term = parts.term->number;
  if (parts.invocation.has("checkpoint-store")) {
    VARPULIS_TRY(welcome.storage, own->open_storage(welcome.cluster));
    options.coordinator.storage = &own->storage_->storage();
  } else if (std::error_code error; !own->folder_.empty() &&
                                    std::filesystem::exists(fmt::format("{}/{}", own->folder_, stream_marker), error)) {
    return misused(
        "the states of this cluster's pipelines are in JetStream and a store of checkpoints: name that by "
        "--checkpoint-store, as before");
  }
  options.coordinator.tell = [raw = own.get()](bool is_trouble, const std::string& sentence) {
    raw->tell(is_trouble, sentence);
  };
  options.check_connectors = [parts, permissions = std::move(permissions)](const plan::Plan& plan) {
    return hosting::check_connectors(plan, parts.catalog, parts.clock, permissions);
  };
  own->cluster_ = std::make_unique<server::Cluster>(
      server::Cluster::Parts{.directory = parts.directory,
                             .compiler = parts.compiler,
                             .files = parts.files,
                             .scheduler = own->threads_,
                             .link = own->link_,
                             .outside = own->outside_,
                             .peers = parts.term == nullptr ? nullptr : &parts.term->peers},
      std::move(options));
  if (own->storage_) VARPULIS_CHECK(own->await_stream());
  return own;
}

Result<std::string> Coordination::find_id() {
  if (folder_.empty() && parts_.term == nullptr) return std::string(transient_cluster) + random_digits(8);
  const std::unique_ptr<ObjectStore> own = parts_.term == nullptr ? folder_store(folder_) : nullptr;
  ObjectStore& store = own ? *own : parts_.term->shared;
  Result<std::string> id = read_object(store, "id");
  if (id || id.error().code() != ErrorCode::not_found) return id;
  std::string drawn = (folder_.empty() ? std::string(transient_cluster) : std::string()) + random_digits(8);
  VARPULIS_CHECK(write_object(store, "id", drawn));
  return drawn;
}

Result<cluster::StorageAccess> Coordination::open_storage(const std::string& id) {
  const Invocation& invocation = parts_.invocation;
  std::string place = invocation.text("checkpoint-store");
  if (!place.starts_with("s3://")) place = std::filesystem::absolute(place).lexically_normal();
  place.erase(place.find_last_not_of('/') + 1);
  VARPULIS_TRY(const std::unique_ptr<ObjectStore> store, open_object_store(place, invocation.text("s3-url")));
  const Result<std::string> owner = read_object(*store, std::string(store_marker));
  if (owner && *owner != id)
    return misused(fmt::format("--checkpoint-store: {} belongs to another cluster: name another place", place));
  if (!owner && owner.error().code() != ErrorCode::not_found) return owner.error();
  if (std::error_code error; !owner && std::filesystem::exists(fmt::format("{}/{}", folder_, stream_marker), error))
    return misused(fmt::format(
        "--checkpoint-store: {} is not where this cluster has its checkpoints, or is not mounted: it lacks the file {}",
        place, store_marker));
  if (!owner) VARPULIS_CHECK(write_object(*store, std::string(store_marker), id));

  cluster::StorageAccess access{.servers = listed(invocation, "nats")};
  const std::string bind = invocation.text("bind");
  if (!invocation.has("nats")) {
    VARPULIS_TRY(
        nats_, NatsProcess::open(parts_.clock, {.program = invocation.text("nats-server"),
                                                .folder = folder_ + "/nats",
                                                .bind = bind,
                                                .port = static_cast<std::uint16_t>(invocation.integer("nats-port"))}));
    access = nats_->access();
  }
  access.checkpoints = place;
  access.s3_url = invocation.text("s3-url");
  VARPULIS_TRY(storage_, ClusterStorage::open(parts_.loop, threads_, access, id, folder_,
                                              bind == "0.0.0.0" || bind == "::" ? "127.0.0.1" : bind));
  return access;
}

/// A server of our own that cannot run is an error at the start. One that takes long, or is another one's, is waited for later.
Result<void> Coordination::await_stream() {
  threads_.spawn([this] { watch_stream(); });
  for (const std::int64_t end = threads_.now() + stream_start_patience;
       threads_.now() < end && !cluster_->engine().value_or(server::EngineStatus()).is_up;
       threads_.pause(10 * ns_per_ms)) {
    if (!nats_) continue;
    if (const std::string end_cause = nats_->look_after(); !end_cause.empty())
      return Error(ErrorCode::unavailable, end_cause);
    nats_pid_ = nats_->pid();
  }
  return {};
}

Result<std::uint64_t> Coordination::look_at_stream() {
  cluster::JetStream& stream = storage_->stream();
  Result<std::uint64_t> fill = threads_.awaited<std::uint64_t>([&](const auto& done) { stream.measure(done); });
  if (fill ? is_set_up_ : fill.error().code() != ErrorCode::not_found) return fill;
  // In an empty stream all pipelines would begin anew, without a word.
  const std::unique_ptr<ObjectStore> store = folder_store(folder_);
  if (!fill && read_object(*store, std::string(stream_marker))) {
    return Error(ErrorCode::not_found, fmt::format("it has lost the stream with the journals: bring its data back, or "
                                                   "remove {} to let all pipelines that start from now on begin anew",
                                                   store->place_of(std::string(stream_marker))));
  }
  const cluster::JetStream::Settings settings{
      .bytes_max = journal_bytes_of(parts_.invocation) + stream_reserve,
      .replicas = static_cast<std::uint64_t>(parts_.invocation.integer("nats-replicas"))};
  VARPULIS_CHECK(threads_.awaited<void>([&](const auto& done) { stream.set_up(settings, done); }));
  VARPULIS_CHECK(write_object(*store, std::string(stream_marker), "The journals of this cluster are in JetStream.\n"));
  is_set_up_ = true;
  return threads_.awaited<std::uint64_t>([&](const auto& done) { stream.measure(done); });
}

void Coordination::watch_stream() {
  cluster::Workloads& workloads = cluster_->coordinator().workloads();
  server::EngineStatus status{.bytes_max = journal_bytes_of(parts_.invocation)};
  bool has_told = false;
  do {
    const Result<std::uint64_t> fill = look_at_stream();
    if (cluster_->ends_soon()) return;
    if (std::exchange(has_told, !fill) != !fill)
      tell(!fill, fill ? "JetStream answers again"
                       : "JetStream does not work, and the pipelines in it take no events: " + fill.error().message());
    status.is_up = fill.ok();
    status.trouble = fill ? std::string() : fill.error().message();
    status.pid = nats_pid_;
    status.restarts = nats_restarts_;
    if (fill) status.bytes = *fill;
    const bool was_full = workloads.is_stream_full();
    const bool is_full = static_cast<double>(status.bytes) >=
                         (was_full ? stream_free_from : stream_full_from) * static_cast<double>(status.bytes_max);
    if (is_full && fill)
      status.trouble = "it is nearly full: events wait until checkpoints have made room; --journal-size gives more";
    if (is_full != was_full) {
      workloads.set_stream_full(is_full);
      cluster_->coordinator().wake();
      tell(is_full, is_full ? "JetStream: " + status.trouble : "JetStream has room again");
    }
    cluster_->set_engine(status);
  } while (!closed_->wait(stream_look_interval));
}

void Coordination::look_after() {
  cluster_->look_after();
  if (!nats_) return;
  if (const std::string news = nats_->look_after(); !news.empty()) tell(true, news + "; it is started again");
  nats_pid_ = nats_->pid();
  nats_restarts_ = nats_->restarts();
}

void Coordination::close() {
  if (cluster_) cluster_->close();
  closed_->raise();
  machines_.close();
  outside_.close();
  if (storage_) storage_->stream().close();
  threads_.join();
}

std::string Coordination::survival() const {
  if (!storage_) return "pipelines survive their process: with --checkpoint-store also their machine";
  return fmt::format("pipelines survive their machine: JetStream {}, checkpoints in {}",
                     nats_ ? "at port " + parts_.invocation.text("nats-port") : "of --nats",
                     parts_.invocation.text("checkpoint-store"));
}

void Coordination::tell(bool is_trouble, const std::string& sentence) {
  parts_.log.write(is_trouble ? telemetry::LogLevel::warn : telemetry::LogLevel::info, "cluster", sentence);
}

}  // namespace varpulis::app
