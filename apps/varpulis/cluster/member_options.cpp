#include "apps/varpulis/cluster/member_options.h"

#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/cluster/node_support.h"
#include "apps/varpulis/server/server_settings.h"
#include "cluster/threads.h"
#include "library/run_clock.h"
#include "net/http_client.h"
#include "node/background_thread.h"
#include "node/own_addresses.h"
#include "node/security/certificate_files.h"
#include "os/temporary_folder.h"

namespace varpulis::app {
namespace {

/// The certificate lets any client test guesses of the key offline.
constexpr std::size_t member_key_length_min = 16;
constexpr std::int64_t member_renewal_interval = 10 * ns_per_s;

Result<void> check_member_options(const Invocation& invocation) {
  if (invocation.has("member-tls") && invocation.has("member-dir"))
    return misused("--member-tls conflicts with --member-dir. Hint: omit it; `varpulis cluster start` manages TLS");
  if (invocation.has("member-tls") && invocation.text("api-key").size() < member_key_length_min)
    return misused(
        fmt::format("--member-tls needs an --api-key of at least {} characters. Hint: use a random key, "
                    "because the authority is derived from it",
                    member_key_length_min));
  if (invocation.has("require-tls") && !invocation.has("member-dir") && !invocation.has("tls-cert") &&
      invocation.text("member-tls") != "require")
    return misused("--require-tls would reject the other nodes. Hint: add --member-tls require, or --tls-cert");
  return {};
}

Result<int> run_with_certificate(Invocation invocation, Session& session, const std::string& directory,
                                 RoleMain role_main) {
  const node::Trust trust{.mode = *node::tls_mode_named(invocation.text("member-tls")),
                          .secret = Secret(invocation.text("api-key"))};
  VARPULIS_TRY(const net::HttpUrl own, net::HttpUrl::parse(advertised_url(invocation, 1)));
  VARPULIS_TRY(const std::string pin, trust.pins());
  const std::atomic<bool> never = false;
  RunClock clock(never);
  node::NodeCertificate certificate(clock, directory, own.server.host);
  VARPULIS_CHECK(certificate.issue(trust));
  session.error.write(fmt::format("note: HTTPS clients can use VARPULIS_CA_PIN={}\n", pin));
  session.error.flush();
  cluster::Threads threads(clock);
  node::BackgroundThread renewal(threads);
  renewal.start([&] {
    while (renewal.pause(member_renewal_interval)) {
      // The streams of the session belong to other threads.
      if (const Result<void> renewed = certificate.renew(trust); !renewed)
        std::fputs(fmt::format("cannot renew the certificate: {}\n", renewed.error().message()).c_str(), stderr);
    }
  });
  invocation.set("member-dir", directory);
  return role_main(invocation, session);
}

}  // namespace

Result<int> run_as_member(const Invocation& invocation, Session& session, RoleMain role_main) {
  VARPULIS_CHECK(check_node_support());
  VARPULIS_CHECK(check_member_options(invocation));
  if (!invocation.has("member-tls")) return role_main(invocation, session);
  if (invocation.has("state-dir"))
    return run_with_certificate(invocation, session, invocation.text("state-dir") + "/member", role_main);
  VARPULIS_TRY(const os::TemporaryFolder directory, os::TemporaryFolder::make(session.temporary_directory()));
  return run_with_certificate(invocation, session, directory.path(), role_main);
}

std::vector<Option> with_member_options(std::vector<Option> own) {
  own.push_back(choice_option("member-tls", "MODE", {"accept", "connect", "require"},
                              "Mutual TLS between separately started nodes, with an authority derived from --api-key. "
                              "Use require for a new cluster; roll a running one through all three modes")
                    .or_variable("VARPULIS_MEMBER_TLS"));
  own.push_back(
      directory_option("member-dir", "Directory with the certificate of this node; set by `varpulis cluster start`")
          .or_variable("VARPULIS_MEMBER_DIR"));
  own.push_back({.name = "require-tls",
                 .environment = "VARPULIS_REQUIRE_TLS",
                 .summary = "Reject HTTP on the port of this cluster node, and accept only HTTPS"});
  return own;
}

net::Tls peer_tls_of(const Invocation& invocation) {
  net::Tls tls = machine_tls_of(invocation);
  tls.members = member_tls_of(invocation);
  return tls;
}

std::vector<Option> machine_tls_options() {
  return {
      file_option("cluster-ca-cert",
                  "CA certificates for verifying other nodes (PEM). Default: --tls-ca-cert if set, otherwise the "
                  "system trust store")
          .or_variable("VARPULIS_CLUSTER_CA_CERT"),
      file_option("tls-client-cert", "Client certificate presented to other nodes that request one (PEM)")
          .or_variable("VARPULIS_TLS_CLIENT_CERT"),
      file_option("tls-client-key", "Private key for --tls-client-cert (PEM)").or_variable("VARPULIS_TLS_CLIENT_KEY")};
}

net::Tls machine_tls_of(const Invocation& invocation) {
  return {.ca_file = invocation.text(invocation.has("cluster-ca-cert") ? "cluster-ca-cert" : "tls-ca-cert"),
          .certificate_file = invocation.text("tls-client-cert"),
          .key_file = invocation.text("tls-client-key")};
}

Result<server::Front::Options> front_options_of(const Invocation& invocation, std::optional<net::Tls> tls) {
  VARPULIS_TRY(const server::Server::Settings settings, settings_of(invocation));
  net::Address address{invocation.text("bind"), static_cast<std::uint16_t>(invocation.integer("port")), std::move(tls)};
  address.members = member_tls_of(invocation);
  return server::Front::Options{address, std::string(version()), Secret(invocation.text("api-key")), settings.proxies};
}

void greet_as_member(const Invocation& invocation, Session& session, std::uint16_t port, std::string_view role) {
  const std::string url = node::url_at(invocation.has("tls-cert") ? "https" : "http", invocation.text("bind"), port);
  const std::string state = invocation.has("state-dir")
                                ? invocation.text("state-dir")
                                : "in a temporary directory that is deleted on exit; set --state-dir to persist it";
  session.out.write(fmt::format("varpulis {} serves at {}\n  {}\n  state:  {}\n", version(), url, role, state));
}

}  // namespace varpulis::app
