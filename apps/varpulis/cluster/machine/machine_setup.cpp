#include "apps/varpulis/cluster/machine/machine_command.h"

#include <filesystem>

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cli/random_text.h"
#include "apps/varpulis/cluster/foreground.h"
#include "apps/varpulis/server/server_settings.h"
#include "library/run_clock.h"
#include "net/http_client.h"
#include "net/ip_address.h"
#include "node/adoption.h"
#include "node/machine/enrollment.h"
#include "node/machine/machine_run.h"
#include "node/own_addresses.h"
#include "node/security/rollout.h"
#include "os/file_system.h"
#include "server/compiler.h"

namespace varpulis::app {
namespace {

Error no_machine_in(const std::string& folder) {
  return misused(
      fmt::format("{} is not the state directory of a cluster node. Hint: run `varpulis cluster init` or `varpulis "
                  "cluster join TOKEN`, or pass a "
                  "different --state-dir",
                  folder));
}

Result<std::string> machine_folder_of(const Invocation& invocation, const Session& session) {
  const std::string home = session.environment("HOME").value_or("");
  if (!invocation.has("state-dir") && home.empty())
    return misused(
        "cannot determine the state directory because HOME is not set. Hint: pass "
        "--state-dir");
  std::error_code error;
  return std::filesystem::absolute(
             invocation.has("state-dir") ? invocation.text("state-dir") : home + "/.local/state/varpulis/machine",
             error)
      .string();
}

Result<os::File> lock_machine_folder(const std::string& folder) {
  auto [directory, error] = os::open_directory(folder);
  if (!error) error = directory.try_lock(os::LockMode::exclusive);
  if (!error) return std::move(directory);
  if (error != std::errc::operation_would_block) return os::file_error("lock", folder, error);
  return misused(
      fmt::format("a node is already running in {}. Hint: use a different --state-dir for a second node", folder));
}

/// Before a machine takes a seat that it could not fill.
Result<void> check_engines(const node::MachineFile& machine, const Session& session) {
  for (const auto& [name, option, variable] : {std::tuple("etcd", "--etcd-server", "VARPULIS_ETCD_SERVER"),
                                               {"nats-server", "--nats", "VARPULIS_NATS_SERVER"}}) {
    if (machine.coordinator_options.find(option) == std::string::npos &&
        node::find_engine(name, session.environment(variable).value_or("")).empty())
      return Error(
          ErrorCode::not_found,
          fmt::format(
              "the {} executable was not found. Hint: install the package varpulis-cluster, or set {} to its path",
              name, variable));
  }
  return {};
}

Result<void> check_children(node::MachineFile numbered, const std::string& folder, const Session& session) {
  // One that is about to join has no number yet.
  numbered.node = 1;
  const node::MachineChildren children(numbered, folder);
  for (const auto& [option, own] :
       {std::pair("coordinator-options", children.coordinator()), {"worker-options", children.worker()}}) {
    if (const Result<Invocation> read = parse_command_line(own.arguments, session.environment); !read)
      return Error(ErrorCode::invalid_argument, fmt::format("--{}: {}", option, read.error().message()));
  }
  return {};
}

class MachineSetup {
 public:
  MachineSetup(const Invocation& invocation, Session& session, std::string folder)
      : invocation_(invocation),
        session_(session),
        action_(invocation.positionals.front()),
        folder_(std::move(folder)) {}

  Result<void> go() {
    VARPULIS_CHECK(open());
    VARPULIS_CHECK(take_options());
    if (!machine_.has_joined || machine_.node != 0) VARPULIS_CHECK(check_engines(machine_, session_));
    VARPULIS_CHECK(check_children(machine_, folder_, session_));
    std::optional<node::JoinRequest> request;
    if (!machine_.has_joined && token_)
      request = {*token_, invocation_.text("replace"), [this] { return take_options(); }};
    const auto enroll = [&] { return node::enroll(process_, folder_, machine_, trust_, request); };
    VARPULIS_CHECK(node::has_server_state(folder_) ? adopt_server(enroll) : enroll());
    if (session_.interrupted) return {};
    // Every user could read the token, or the key, in the command line of this process.
    if (invocation_.positionals.size() > 1 || gave_key()) return node::start_anew(folder_);
    if (machine_.cluster.requires_tls && trust_.mode != node::TlsMode::require)
      process_.log(
          true,
          "note: --require-tls takes effect when all nodes are upgraded and the cluster has switched to mutual TLS");
    std::atomic<bool>* const restarts = session_.catch_hangup != nullptr ? &session_.catch_hangup() : nullptr;
    return node::MachineRun(machine_, trust_, folder_, process_).go(restarts, [this](const node::MachineFile& machine) {
      return announce_cluster({.file = machine, .directory = folder_, .clock = clock_, .session = session_});
    });
  }

 private:
  Result<void> adopt_server(const std::function<Result<void>()>& enroll) {
    if (machine_.node != 1 || !machine_.cluster.coordinators.empty()) {
      process_.log(true, fmt::format("note: the server state in {} is ignored, because only `cluster init` adopts it. "
                                     "Hint: transfer it with `varpulis backup` and `varpulis restore`",
                                     folder_));
      return enroll();
    }
    const server::TenantFiles files(folder_);
    const server::Compiler compiler(session_.catalog, files, nullptr);
    const auto uses_files = [&compiler](const tenancy::Program& program) {
      return !compiler.compile(program.tenant, program.name, program.source).files.empty();
    };
    VARPULIS_TRY(const std::size_t pipelines,
                 node::adopt_server({.directory = folder_,
                                     .machine = machine_,
                                     .ledger_store = journal::folder_store(folder_ + "/worker/worker"),
                                     .uses_files = uses_files,
                                     .save_node = enroll}));
    process_.log(false, fmt::format("Adopted the server in {} (pipelines: {}).", folder_, pipelines));
    return {};
  }

  [[nodiscard]] bool gave_key() const {
    return invocation_.has("api-key") && session_.environment("VARPULIS_API_KEY") != invocation_.text("api-key");
  }

  /// Empty without a token.
  [[nodiscard]] std::string coordinator_host() const {
    if (!token_) return {};
    return token_->legacy ? token_->legacy->coordinators.front().host
                          : net::HttpUrl::parse(token_->urls.front())->server.host;
  }

  /// The directory of an earlier release has no trust file.
  Result<void> load_trust(const node::MachineFile& kept) {
    VARPULIS_TRY(const std::optional<node::Trust> stored, node::read_trust_file(folder_));
    VARPULIS_TRY(trust_, stored ? Result<node::Trust>(*stored)
                                : node::initial_trust(kept.cluster.secret, node::TlsMode::accept));
    return {};
  }

  Result<void> open() {
    const Secret text(invocation_.positionals.size() > 1 ? invocation_.positionals[1]
                                                         : session_.environment("VARPULIS_JOIN_TOKEN").value_or(""));
    if (action_ == "join" && !text.empty()) { VARPULIS_TRY(token_, node::read_token(text)); }
    VARPULIS_TRY(const std::optional<node::MachineFile> kept, node::read_machine_file(folder_));
    const bool is_member = kept && kept->has_joined;
    if (!is_member && action_ == "start") return no_machine_in(folder_);
    if (!is_member && action_ == "join" && !token_)
      return misused(
          "missing join token. Hint: pass the token printed by `varpulis cluster init` or `varpulis cluster token`, or "
          "set "
          "VARPULIS_JOIN_TOKEN");
    if (is_member) VARPULIS_CHECK(load_trust(*kept));
    // A service passes its token at every start, also after it has expired.
    if (is_member && token_ && token_->cluster != trust_.cluster)
      return misused(
          fmt::format("{} belongs to a node of a different cluster. Hint: use another --state-dir, or delete the "
                      "directory, which discards all of that node's state",
                      folder_));
    VARPULIS_CHECK(node::make_private_folder(folder_));
    VARPULIS_TRY(lock_, lock_machine_folder(folder_));
    if (is_member) return machine_ = *kept, Result<void>();
    // An attempt that was broken off may have taken a seat.
    machine_ = {.id = kept ? kept->id : random_text(),
                .node = token_ ? 0U : 1U,
                .name = node::own_host_name(),
                .address = node::own_address_near(coordinator_host()),
                .port = invocation_.integer("port"),
                .worker_port = invocation_.integer("worker-port")};
    machine_.cluster.store = "jetstream";
    if (token_) return {};
    machine_.cluster.key = Secret(invocation_.has("api-key") ? invocation_.text("api-key") : random_text());
    VARPULIS_TRY(trust_, node::initial_trust(Secret(random_text()), node::TlsMode::require));
    return {};
  }

  Result<void> take_options() {
    if (invocation_.has("name") && machine_.has_joined && invocation_.text("name") != machine_.name)
      return misused(fmt::format("--name: the node in {} joined as {} and cannot be renamed. Hint: omit --name",
                                 folder_, machine_.name));
    for (const auto& [name, place] : {std::pair("name", &machine_.name),
                                      {"address", &machine_.address},
                                      {"checkpoint-store", &machine_.cluster.store},
                                      {"coordinator-options", &machine_.coordinator_options},
                                      {"worker-options", &machine_.worker_options}}) {
      if (invocation_.has(name)) *place = invocation_.text(name);
    }
    for (const auto& [name, place] : {std::pair("port", &machine_.port),
                                      {"worker-port", &machine_.worker_port},
                                      {"engine-port", &machine_.engine_port}}) {
      if (invocation_.has(name)) *place = invocation_.integer(name);
    }
    // The variable may be left over from the use of another server.
    if (gave_key()) machine_.cluster.key = Secret(invocation_.text("api-key"));
    if (invocation_.has("require-tls")) machine_.cluster.requires_tls = invocation_.text("require-tls") == "true";
    if (std::string& store = machine_.cluster.store; store != "jetstream" && !store.starts_with("s3://")) {
      std::error_code error;
      store = std::filesystem::absolute(store, error).string();
    }
    if (machine_.name.empty() || machine_.name.find_first_not_of(name_letters) != std::string::npos)
      return misused(fmt::format("--name: invalid node name `{}`. Hint: use only letters, digits, `.`, `_` and `-`",
                                 machine_.name));
    if (machine_.address.empty())
      return misused(
          "cannot find an address at which other nodes can reach this host. Hint: pass --address, for example "
          "127.0.0.1 for a local test");
    if (machine_.address == "0.0.0.0" || machine_.address == "::" ||
        (machine_.address.find_first_not_of(name_letters) != std::string::npos &&
         !net::IpAddress::parse(machine_.address)))
      return misused(
          fmt::format("--address must be the name or IP address of a single host, got `{}`", machine_.address));
    return {};
  }

  static constexpr std::string_view name_letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";

  const Invocation& invocation_;
  Session& session_;
  const std::string action_, folder_;
  const std::atomic<bool> never_ = false;
  RunClock clock_{never_};
  const node::Foreground process_ = foreground_of(session_, clock_);
  os::File lock_;
  node::MachineFile machine_;
  node::Trust trust_;
  std::optional<node::JoinToken> token_;
};

}  // namespace

Result<void> run_machine(const Invocation& invocation, Session& session) {
  VARPULIS_TRY(std::string folder, machine_folder_of(invocation, session));
  return MachineSetup(invocation, session, std::move(folder)).go();
}

Result<void> run_security_action(const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const std::string folder, machine_folder_of(invocation, session));
  VARPULIS_TRY(const std::optional<node::MachineFile> machine, node::read_machine_file(folder));
  if (!machine || !machine->has_joined) return no_machine_in(folder);
  if (machine->cluster.coordinators.empty())
    return Error(ErrorCode::unavailable,
                 "the cluster is not initialized yet. Hint: retry after its first coordinator has started");
  const std::atomic<bool> never = false;
  RunClock clock(never);
  const LocalNode node{.file = *machine, .directory = folder, .clock = clock, .session = session};
  return invocation.positionals.front() == "token"
             ? run_token_command(node, invocation)
             : node::rotate_cluster(foreground_of(session, clock), folder, machine->cluster,
                                    invocation.duration_ns("timeout"));
}

}  // namespace varpulis::app
