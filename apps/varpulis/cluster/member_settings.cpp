#include "apps/varpulis/cluster/member_settings.h"

#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/cluster/member_options.h"
#include "apps/varpulis/server/server_settings.h"
#include "cluster/releases.h"
#include "net/http_client.h"
#include "net/listener.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t certificate_life_min = 6 * ns_per_s;

std::string_view own_scheme(const Invocation& invocation) { return invocation.has("tls-cert") ? "https" : "http"; }

Result<std::string> coordinator_url(const Invocation& invocation, std::string_view option, std::string given) {
  if (given.find("://") == std::string::npos) given = fmt::format("{}://{}", own_scheme(invocation), given);
  given.erase(given.find_last_not_of('/') + 1);
  if (const Result<net::HttpUrl> url = net::HttpUrl::parse(given); !url)
    return misused(fmt::format("--{}: {}: {}", option, given, url.error().message()));
  return given;
}

Result<std::vector<std::string>> coordinator_urls(const Invocation& invocation, std::string_view option) {
  std::vector<std::string> urls;
  for (const std::string& each : listed(invocation, option)) {
    VARPULIS_TRY(std::string url, coordinator_url(invocation, option, each));
    if (std::ranges::find(urls, url) != urls.end())
      return misused(fmt::format("--{} lists {} more than once. Hint: remove the duplicate", option, url));
    urls.push_back(std::move(url));
  }
  return urls;
}

Result<void> check_membership_options(const Invocation& invocation) {
  if (invocation.has("raft-peers") && invocation.has("raft-join"))
    return misused(
        "--raft-peers and --raft-join cannot be used together. Hint: omit --raft-join, because --raft-peers already "
        "lists all coordinators");
  if (!invocation.has("raft-node-id") && (invocation.has("raft-peers") || invocation.has("raft-join")))
    return misused(
        "--raft-node-id is required with --raft-peers or --raft-join. Hint: pass the number of this coordinator, "
        "starting at 1");
  if (invocation.integer("port") == 0)
    return misused(
        "--port 0 is not supported with multiple coordinators. Hint: set a fixed port that the other coordinators can "
        "connect to");
  if (invocation.duration_ns("certificate-ttl") < certificate_life_min)
    return misused(fmt::format("--certificate-ttl must be at least 6s to leave time for renewal, got {}",
                               invocation.text("certificate-ttl")));
  if (invocation.duration_ns("etcd-compaction") <= 0)
    return misused(fmt::format("--etcd-compaction must be positive, got {}", invocation.text("etcd-compaction")));
  VARPULIS_TRY(const bool is_local, net::is_loopback(invocation.text("bind")));
  if (!is_local && invocation.text("api-key").empty() && invocation.text("cluster-secret").empty())
    return misused(
        fmt::format("cannot listen on {} without a secret: any client could write to etcd. Hint: set the same "
                    "--api-key or --cluster-secret on "
                    "all coordinators",
                    invocation.text("bind")));
  return {};
}

/// Without node and ports. `url` counts unless --advertise-address is given; without both it is by --bind and --port.
Result<node::Member> own_member(const Invocation& invocation, const std::string& url) {
  const std::string given = url.empty() || invocation.has("advertise-address")
                                ? advertised_url(invocation, static_cast<std::uint16_t>(invocation.integer("port")))
                                : url;
  node::Member own{.release = std::string(version()), .feature_level = cluster::own_feature_level};
  VARPULIS_TRY(own.url, coordinator_url(invocation, "advertise-address", given));
  VARPULIS_TRY(const net::HttpUrl parsed, net::HttpUrl::parse(own.url));
  own.host = parsed.server.host;
  own.name = invocation.has("node-name") ? invocation.text("node-name") : parsed.server.text();
  if (!invocation.has("node-name") && invocation.has("ha") && invocation.has("coordinator-id"))
    own.name = invocation.text("coordinator-id");
  return own;
}

}  // namespace

Result<node::ForeignEtcdSettings> foreign_etcd_settings_of(const Invocation& invocation) {
  if (has_peers(invocation))
    return misused(
        "--etcd cannot be combined with the --raft options. Hint: omit --raft-peers and the related options; the "
        "coordinators discover "
        "each other through etcd");
  if (invocation.has("checkpoint-store") && !invocation.has("nats"))
    return misused(
        "--checkpoint-store requires JetStream, which coordinators do not run with --etcd. Hint: list external NATS "
        "servers in --nats");
  node::ForeignEtcdSettings settings{
      .own = {}, .urls = {}, .prefix = invocation.text("etcd-prefix"), .tls = machine_tls_of(invocation)};
  for (std::string& url : listed(invocation, "etcd")) settings.urls.emplace_back(std::move(url));
  if (settings.urls.empty()) return misused("--etcd lists no endpoints. Hint: pass URLs such as https://10.0.0.1:2379");
  VARPULIS_TRY(settings.own, own_member(invocation, {}));
  return settings;
}

Result<node::MemberSettings> member_settings_of(const Invocation& invocation) {
  VARPULIS_CHECK(check_membership_options(invocation));
  const bool is_listed = invocation.has("raft-peers");
  const auto node = static_cast<std::size_t>(invocation.has("raft-node-id") ? invocation.integer("raft-node-id") : 1);
  VARPULIS_TRY(std::vector<std::string> peers, coordinator_urls(invocation, is_listed ? "raft-peers" : "raft-join"));
  const std::size_t size = is_listed ? peers.size() : node::coordinators_wanted;
  if (node > size)
    return misused(fmt::format("--raft-node-id {} is out of range: expected 1 to {}, the number of coordinators{}",
                               node, size, is_listed ? " in --raft-peers, which must also list this coordinator" : ""));
  if (node > 1 && peers.empty())
    return misused(
        fmt::format("node {} has no addresses of other coordinators. Hint: pass --raft-peers or --raft-join", node));
  VARPULIS_TRY(node::Member own, own_member(invocation, is_listed ? peers[node - 1] : std::string()));
  own.node = node;
  if (invocation.has("engine-port")) own.ports = static_cast<std::uint16_t>(invocation.integer("engine-port"));
  if (is_listed) peers.erase(peers.begin() + static_cast<std::ptrdiff_t>(node - 1));
  node::MemberSettings settings{.own = std::move(own),
                                .size = size,
                                .peers = std::move(peers),
                                .bind = invocation.text("bind"),
                                .port = static_cast<unsigned>(invocation.integer("port")),
                                .program = invocation.text("etcd-server"),
                                .data_directory = invocation.text("raft-data-dir"),
                                .trust_directory = invocation.text("member-dir"),
                                .api_key = Secret(invocation.text("api-key")),
                                .certificate_life = invocation.duration_ns("certificate-ttl"),
                                .compaction_interval = invocation.duration_ns("etcd-compaction"),
                                .peer_tls = peer_tls_of(invocation)};
  if (invocation.has("cluster-secret")) settings.secret = Secret(invocation.text("cluster-secret"));
  if (node == 1 && !invocation.has("raft-join")) settings.witnesses = is_listed ? size / 2 : 0;
  return settings;
}

bool has_peers(const Invocation& invocation) {
  return std::ranges::any_of(std::array{"raft", "raft-peers", "raft-join"},
                             [&invocation](const char* name) { return invocation.has(name); });
}

Result<void> check_stray_membership_options(const Invocation& invocation) {
  if (has_peers(invocation)) return {};
  for (const Option& option : membership_options()) {
    // The variable of the program may be set for the whole machine. A name also serves with --etcd.
    if (option.name == "etcd-server" || (option.name == "node-name" && invocation.has("etcd"))) continue;
    if (invocation.gave(option.name)) return misused(fmt::format("--{} requires --raft or --raft-peers", option.name));
  }
  return {};
}

std::vector<Option> membership_options() {
  return {
      {.name = "raft",
       .environment = "VARPULIS_RAFT",
       .summary = "Run as one of multiple coordinators, each with its own etcd member. Without --raft-peers, this is "
                  "the first of three "
                  "coordinators"},
      integer_option("raft-node-id", "N", "Number of this coordinator in the cluster, starting at 1")
          .within(1, 9)
          .or_variable("VARPULIS_RAFT_NODE_ID"),
      text_option("raft-peers", "URLS",
                  "Comma-separated URLs of all coordinators, including this one, ordered by --raft-node-id")
          .or_variable("VARPULIS_RAFT_PEERS"),
      text_option("raft-join", "URLS", "URLs of running coordinators to join, as an alternative to --raft-peers")
          .or_variable("VARPULIS_RAFT_JOIN"),
      directory_option("raft-data-dir", "Directory for etcd data. Default: inside --state-dir")
          .or_variable("VARPULIS_RAFT_DATA_DIR"),
      text_option("node-name", "NAME",
                  "Name of this coordinator in the cluster. Default: derived from its host and port")
          .or_variable("VARPULIS_NODE_NAME"),
      text_option("cluster-secret", "SECRET",
                  "Secret from which the etcd and nats-server certificates are derived. Default: the --api-key of the "
                  "first start")
          .or_variable("VARPULIS_CLUSTER_SECRET"),
      duration_option("certificate-ttl",
                      "Lifetime of the etcd and nats-server certificates, which are renewed after a third of this time")
          .or_default("30d")
          .or_variable("VARPULIS_CERTIFICATE_TTL"),
      integer_option("engine-port", "N",
                     "First of four ports for this coordinator's etcd and nats-server. Default: free ports above "
                     "--port, starting at 9120 for "
                     "port 9100")
          .within(1, 65532)
          .or_variable("VARPULIS_ENGINE_PORT"),
      file_option("etcd-server",
                  "Path of the etcd executable (3.6 or later). Default: the one in the package varpulis-cluster")
          .or_variable("VARPULIS_ETCD_SERVER"),
      duration_option("etcd-compaction", "Interval at which etcd discards old revisions and reclaims their space")
          .or_default("1m")
          .or_variable("VARPULIS_ETCD_COMPACTION")};
}

std::vector<Option> kubernetes_options() {
  return {{.name = "ha",
           .environment = "VARPULIS_HA_ENABLED",
           .summary = "Elect the leader through the Kubernetes Lease varpulis-coordinator-leader, which lasts 15s "
                      "unless --lease-duration is set. "
                      "Requires --raft-peers or --etcd"},
          text_option(
              "coordinator-id", "NAME",
              "With --ha: name of this coordinator, also used in the Kubernetes Lease. --node-name takes precedence")
              .or_variable("POD_NAME"),
          text_option("pod-namespace", "NAME",
                      "With --ha: namespace of the Kubernetes Lease. Default: the namespace of the service account")
              .or_variable("POD_NAMESPACE"),
          directory_option("service-account",
                           "With --ha: directory that contains the service account files token and ca.crt")
              .or_default("/var/run/secrets/kubernetes.io/serviceaccount")};
}

Result<void> check_kubernetes_options(const Invocation& invocation, bool is_among_several) {
  // Many pods have the variables of the two others anyway.
  if (invocation.gave("service-account") && !invocation.has("ha")) return misused("--service-account requires --ha");
  if (invocation.has("ha") && !is_among_several)
    return misused(
        "--ha provides only leader election and requires a shared metadata store. Hint: add --raft-peers or --etcd");
  return {};
}

Result<node::KubernetesAccess> kubernetes_access(const Invocation& invocation, const Environment& environment) {
  const auto refused = [](std::string_view cause) {
    return misused(fmt::format(
        "--ha requires a Kubernetes pod with a service account: {}. Hint: omit --ha to elect the leader through etcd",
        cause));
  };
  const std::string host = environment("KUBERNETES_SERVICE_HOST").value_or("");
  if (host.empty()) return refused("KUBERNETES_SERVICE_HOST is not set");
  node::KubernetesAccess access{
      .url = fmt::format("https://{}:{}", host.find(':') == std::string::npos ? host : "[" + host + "]",
                         environment("KUBERNETES_SERVICE_PORT").value_or("443")),
      .account = invocation.text("service-account"),
      .space = invocation.text("pod-namespace")};
  for (const char* const name : {"/token", "/ca.crt"}) {
    if (const Result<std::string> text = os::read_file(access.account + name); !text)
      return refused(text.error().message());
  }
  if (access.space.empty()) {
    const Result<std::string> text = os::read_file(access.account + "/namespace");
    access.space = text ? text->substr(0, text->find('\n')) : "default";
  }
  if (access.space.empty() ||
      access.space.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
    return misused(fmt::format(
        "--pod-namespace: invalid namespace `{}`. Hint: use only lowercase letters, digits and `-`", access.space));
  return access;
}

std::int64_t lease_time_of(const Invocation& invocation) {
  return invocation.has("ha") && !invocation.has("lease-duration") ? 15 * ns_per_s
                                                                   : invocation.duration_ns("lease-duration");
}

}  // namespace varpulis::app
