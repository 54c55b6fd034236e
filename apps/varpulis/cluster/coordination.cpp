#include "apps/varpulis/cluster/coordination.h"

#include <filesystem>

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/cluster/member_options.h"
#include "apps/varpulis/cluster/storage_options.h"
#include "apps/varpulis/server/server_parts.h"
#include "apps/varpulis/server/server_settings.h"
#include "base/split.h"
#include "hosting/connector_check.h"
#include "journal/small_objects.h"
#include "net/http_client.h"
#include "node/security/join_tokens.h"

namespace varpulis::app {
namespace {

constexpr const char* former_clusters_name = "former-clusters";  // their ids, a line each

Result<std::vector<std::string>> former_clusters_in(ObjectStore& marks) {
  const Result<std::string> text = read_object(marks, former_clusters_name);
  if (!text && text.error().code() != ErrorCode::not_found) return text.error();
  const std::vector<std::string_view> ids = split_at(text ? *text : std::string_view(), '\n');
  return std::vector<std::string>(ids.begin(), ids.end());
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
                   .key = Secret(invocation.text("llm-api-key")),
                   .provider = invocation.text("llm-provider")},
          .snapshot_ttl = invocation.duration_ns("snapshot-ttl")};
}

}  // namespace

Result<void> check_coordinator_options(const Invocation& invocation) {
  if (invocation.duration_ns("heartbeat-interval") <= 0 ||
      invocation.duration_ns("heartbeat-timeout") < 2 * invocation.duration_ns("heartbeat-interval"))
    return misused(fmt::format(
        "invalid --heartbeat-timeout ({}) or --heartbeat-interval ({}). Hint: use a positive interval and a timeout at "
        "least twice as long, so that one missed heartbeat does not trigger a failover",
        invocation.text("heartbeat-timeout"), invocation.text("heartbeat-interval")));
  if (const std::int64_t ttl = invocation.duration_ns("snapshot-ttl");
      invocation.gave("snapshot-ttl") && ttl != 0 && ttl / 4 < invocation.duration_ns("heartbeat-interval"))
    return misused(fmt::format(
        "--snapshot-ttl {} would expire between heartbeats. Hint: use at least four times --heartbeat-interval, or 0s",
        invocation.text("snapshot-ttl")));
  VARPULIS_CHECK(check_storage_options(invocation));
  if (invocation.real("scaling-up-threshold") <= invocation.real("scaling-down-threshold") ||
      invocation.real("scaling-down-threshold") < 0)
    return misused(fmt::format(
        "--scaling-up-threshold ({}) must be greater than --scaling-down-threshold ({}), which must be at least 0",
        invocation.real("scaling-up-threshold"), invocation.real("scaling-down-threshold")));
  if (invocation.has("scaling-webhook-url") && invocation.integer("scaling-min-workers") == 0)
    return misused(
        "--scaling-webhook-url is set, but scaling recommendations are disabled. Hint: set --scaling-min-workers to 1 "
        "or more");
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
      own_marks_(journal::folder_store(folder_)),
      threads_(parts.clock),
      machines_(parts.loop, peer_tls_of(parts.invocation)),
      outside_(parts.loop, {}) {}

Result<std::unique_ptr<CoordinatorRole>> Coordination::open(const Parts& parts, const std::string& own_tenant,
                                                            catalog::PermissionsPtr permissions) {
  VARPULIS_CHECK(check_coordinator_options(parts.invocation));
  std::unique_ptr<Coordination> own(new Coordination(parts));
  server::Cluster::Options options = cluster_options_of(parts.invocation);
  options.release = version();
  cluster::Welcome& welcome = options.coordinator.welcome;
  VARPULIS_TRY(welcome.cluster, own->find_id());
  welcome.own_tenant = own_tenant;
  welcome.sends_probes = true;
  if (parts.term != nullptr) {
    options.coordinator.term = parts.term->number;
    options.coordinator.vacancy = parts.term->vacancy;
  }
  options.coordinator.tell = [&log = parts.log](bool is_trouble, const std::string& sentence) {
    log.write(is_trouble ? telemetry::LogLevel::warn : telemetry::LogLevel::info, "cluster", sentence);
  };
  VARPULIS_CHECK(own->open_storage(options));
  options.health = [raw = own.get()] { return node::JournalService::health_of(raw->journals_.get(), raw->folder_); };
  options.check_connectors = [parts, permissions = std::move(permissions)](const plan::Plan& plan) {
    return hosting::check_connectors(plan, parts.catalog, parts.clock, permissions);
  };
  server::Cluster::Parts wired{.directory = parts.directory,
                               .compiler = parts.compiler,
                               .files = parts.files,
                               .scheduler = own->threads_,
                               .link = own->link_,
                               .outside = own->outside_,
                               .journals = own->journals_.get(),
                               .peers = parts.term == nullptr ? nullptr : &parts.term->peers,
                               .store = parts.store,
                               .member_tls = member_tls_of(parts.invocation)};
  if (parts.term != nullptr && parts.invocation.has("member-dir") && !parts.invocation.has("member-tls")) {
    wired.redeem_token = [parts, &threads = own->threads_](const Secret& token) {
      return node::redeem_token({parts.term->membership.etcd(), threads}, parts.invocation.text("member-dir"), token,
                                threads.date());
    };
  }
  own->cluster_ = std::make_unique<server::Cluster>(wired, std::move(options));
  if (own->journals_) VARPULIS_CHECK(own->journals_->start(own->cluster_->coordinator()));
  return std::unique_ptr<CoordinatorRole>(std::move(own));
}

Result<std::string> Coordination::find_id() {
  if (folder_.empty() && parts_.term == nullptr) return std::string(transient_cluster) + random_digits(8);
  ObjectStore& store = marks();
  Result<std::string> id = read_object(store, "id");
  if (id || id.error().code() != ErrorCode::not_found) return id;
  std::string drawn = (folder_.empty() ? std::string(transient_cluster) : std::string()) + random_digits(8);
  VARPULIS_CHECK(write_object(store, "id", drawn));
  return drawn;
}

Result<void> Coordination::open_storage(server::Cluster::Options& options) {
  Term* const term = parts_.term;
  const std::string folder = term == nullptr ? folder_ : fmt::format("{}/{}", term->folder, coordinator_folder);
  if (folder.empty()) return {};
  VARPULIS_TRY(options.coordinator.former_clusters, former_clusters_in(marks()));
  options.note_former_cluster = [this, known = options.coordinator.former_clusters](const std::string& id) {
    std::set<std::string> ids(known.begin(), known.end());
    ids.insert(id);
    return write_object(marks(), former_clusters_name, fmt::format("{}\n", fmt::join(ids, "\n")));
  };
  const node::Context context{.clock = parts_.clock,
                              .loop = parts_.loop,
                              .scheduler = threads_,
                              .folder = folder,
                              .tell = options.coordinator.tell};
  const node::JournalService::Parts parts{
      .marks = marks(), .member = term ? term->nats : nullptr, .peers = term ? &term->peers : nullptr};
  VARPULIS_TRY(journals_, node::JournalService::open(context, storage_settings_of(parts_.invocation), parts,
                                                     options.coordinator.welcome.cluster));
  if (!journals_) return {};
  options.coordinator.welcome.storage = journals_->access();
  options.coordinator.storage = &journals_->storage();
  options.coordinator.lack_of_storage = [this] { return journals_->lack(); };
  options.coordinator.choose_task_stream = std::bind_front(&node::JournalService::choose_task_stream, journals_.get());
  return {};
}

void Coordination::look_after() {
  cluster_->look_after();
  if (journals_) journals_->look_after();
}

void Coordination::close() {
  if (cluster_) cluster_->close();
  machines_.close();
  outside_.close();
  if (journals_) journals_->close();
  threads_.join();
}

std::string Coordination::survival() const {
  return journals_ ? journals_->survival()
                   : "pipeline state is locally durable; set --checkpoint-store to tolerate the loss of a node";
}

}  // namespace varpulis::app
