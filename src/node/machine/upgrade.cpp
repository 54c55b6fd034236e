#include "node/machine/upgrade.h"

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api_client/path.h"
#include "base/display_width.h"
#include "base/hinted_message.h"
#include "base/json_writer.h"
#include "base/result.h"
#include "cluster/releases.h"
#include "data/members.h"
#include "data/value.h"
#include "os/process.h"

namespace varpulis::node {
namespace {

// The machines of a cluster, as an upgrade sees them.
/// A worker and a coordinator of the same name are one machine.
struct UpgradeMachine {
  std::string name;
  std::vector<std::string> releases = {};  // of its processes; an empty one is not known
  bool has_worker = false, has_coordinator = false, leads = false;
  bool is_ready = false;  // its worker: neither drained nor silent

  [[nodiscard]] bool has(std::string_view release) const;
};

bool UpgradeMachine::has(std::string_view release) const {
  return std::ranges::all_of(releases, [release](const std::string& each) { return each == release; });
}

/// In the order of an upgrade: workers, coordinators that stand by, the leader. `only_coordinator`: the release of one
/// that the status does not list, since it has no peers.
std::vector<UpgradeMachine> machines_in(const data::Map& status, const std::string& only_coordinator) {
  std::vector<UpgradeMachine> machines;
  const auto with_process = [&machines](const std::string& name, std::string release) -> UpgradeMachine& {
    const auto found = std::ranges::find(machines, name, &UpgradeMachine::name);
    UpgradeMachine& machine = found != machines.end() ? *found : machines.emplace_back(UpgradeMachine{.name = name});
    machine.releases.push_back(std::move(release));
    return machine;
  };
  for (const data::Map& each : objects_member(status, "workers")) {
    UpgradeMachine& machine = with_process(text_member(each, "id"), text_member(each, "version"));
    machine.has_worker = true;
    machine.is_ready = text_member(each, "status") == "ready";
  }
  const std::vector<data::Map> coordinators = objects_member(status, "coordinators");
  for (const data::Map& each : coordinators) {
    UpgradeMachine& machine = with_process(text_member(each, "name"), text_member(each, "version"));
    machine.has_coordinator = true;
    machine.leads = text_member(each, "role") == "leader";
  }
  if (coordinators.empty()) {
    UpgradeMachine& machine = with_process("coordinator", only_coordinator);
    machine.has_coordinator = machine.leads = true;
  }
  std::ranges::stable_sort(machines, {},
                           [](const UpgradeMachine& each) { return std::pair(each.leads, each.has_coordinator); });
  return machines;
}

/// By the shell, with the name in place of each `{machine}`. Errors: it has failed.
Result<void> run_for_machine(std::string command, const std::string& machine) {
  // A worker chooses its name, and the command may hand it on to a second shell, as ssh does.
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == ':' || c == '_' || c == '-';
  };
  if (machine.starts_with('-') || !std::ranges::all_of(machine, is_plain))
    return Error(ErrorCode::invalid_argument,
                 fmt::format("node name `{}` is not safe to pass to a shell. Hint: upgrade that node manually",
                             one_line(machine)));
  constexpr std::string_view mark = "{machine}";
  for (std::size_t at = command.find(mark); at != std::string::npos; at = command.find(mark, at + machine.size()))
    command.replace(at, mark.size(), machine);
  const std::vector<std::string> environment = os::environment();
  os::SpawnOptions shell = os::shell_command(command);
  shell.environment = environment;
  shell.resets_signals = true;
  auto [child, error] = os::Process::spawn(shell);
  if (error)
    return Error(ErrorCode::io,
                 fmt::format("--run: cannot start {}: {}. Hint: run the upgrade on a host that has this shell",
                             shell.program, error.message()));
  const auto [code, signal] = child.wait();
  if (code == 0 && signal == 0) return {};
  return Error(ErrorCode::io,
               fmt::format("--run: `{}` failed with {} {}. Hint: check that the command works from this host", command,
                           signal == 0 ? "code" : "signal", signal == 0 ? code : signal));
}

constexpr std::int64_t upgrade_look_interval = 200 * ns_per_ms;
/// In a row: what a coordinator says of others is some moments old.
constexpr int healthy_looks = 10;
constexpr std::int64_t upgrade_silence_max = 10 * ns_per_s;

std::string cause_code_of(const data::Map& entry) {
  return text_member(object_member(entry, "cause").value_or(data::Map()), "code");
}

/// It keeps nothing: what is left to do follows from the releases in the status, so it can be repeated.
class Upgrade {
 public:
  Upgrade(const Foreground& process, api_client::Client& server, const UpgradeSettings& settings)
      : settings_(settings), process_(process), server_(&server), urls_{server.url()} {}

  /// Errors: nothing has been changed.
  [[nodiscard]] Result<void> check() {
    VARPULIS_CHECK(look());
    for (const data::Map& each : objects_member(status_, "pipelines")) {
      if (text_member(each, "status") == "stopped") stopped_before_.insert(text_member(each, "name"));
    }
    for (const UpgradeMachine& machine : machines_) {
      for (const std::string& release : machine.releases) {
        if (cluster::is_later_release(release, process_.release))
          return Error(ErrorCode::invalid_argument,
                       fmt::format("{} runs version {}, which is newer than this executable ({}). Hint: run the "
                                   "command with the newest version",
                                   one_line(machine.name), one_line(release), process_.release));
      }
    }
    VARPULIS_CHECK(await_health());
    for (const UpgradeMachine& machine : machines_) {
      if (!settings_.command.empty() || machine.has(process_.release)) continue;
      if (const Result<void> could = ask_for_restart(machine, true); !could)
        return Error(could.error().code(),
                     fmt::format("cannot restart {} remotely: {}", one_line(machine.name),
                                 add_to_hint(could.error().message(), "pass a restart command with --run")));
    }
    return {};
  }

  [[nodiscard]] Result<void> carry_out() {
    // The leader may change meanwhile, so the next machine is chosen anew each time.
    for (;;) {
      const auto next =
          std::ranges::find_if(machines_, [this](const UpgradeMachine& each) { return !each.has(process_.release); });
      if (next == machines_.end()) break;
      // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): upgrade() reads the machines anew.
      const UpgradeMachine machine = *next;
      if (const Result<void> done = upgrade(machine); !done)
        return Error(done.error().code(),
                     fmt::format("the upgrade stopped at node {}: {}. Run the same command again to resume",
                                 one_line(machine.name), done.error().message()));
    }
    VARPULIS_CHECK(rebalance());
    say(fmt::format("All {} nodes run version {}, and the pipelines are rebalanced.", machines_.size(),
                    process_.release));
    return {};
  }

 private:
  /// Gives what it still waits for; empty: nothing.
  using Awaited = std::function<Result<std::string>()>;

  void say(const std::string& line) { process_.log(false, one_line(line)); }
  [[nodiscard]] Result<void> await(const Awaited& awaited) {
    const auto begun = process_.clock.now();
    for (auto told = begun; !process_.interrupted; process_.pause(upgrade_look_interval)) {
      const Result<std::string> lack = awaited();
      if (!lack && lack.error().code() != ErrorCode::unavailable) return lack.error();
      const std::string what = one_line(lack ? *lack : lack.error().message());
      if (what.empty()) return {};
      const auto now = process_.clock.now();
      if (now - begun >= settings_.timeout)
        return Error(ErrorCode::unavailable, before_hint(what, " (--timeout expired)"));
      if (now - told < upgrade_silence_max) continue;
      told = now;
      process_.log(true, "waiting: " + what);
    }
    return Error(ErrorCode::cancelled, "interrupted");
  }

  /// Errors: `unavailable` where asking again may help; that goes to the next coordinator.
  [[nodiscard]] Result<data::Map> ask(std::string_view method, const std::string& path, std::string_view body = {}) {
    constexpr int not_leader = 421, too_often = 429, of_server = 500;
    Result<api_client::Client::Answer> answer = server_->call(method, path, body);
    if (answer && !answer->is_refusal()) return std::move(answer->body);
    const Error cause = answer ? answer->refusal() : answer.error();
    const bool may_pass =
        answer ? answer->status == not_leader || answer->status == too_often || answer->status >= of_server
               : cause.code() == ErrorCode::unavailable || cause.code() == ErrorCode::invalid_data;
    if (!may_pass) return Error(ErrorCode::invalid_argument, cause.message());
    std::ranges::rotate(urls_, urls_.begin() + 1);
    VARPULIS_TRY(other_server_, server_->at(urls_.front()));
    server_ = other_server_.get();
    return Error(ErrorCode::unavailable, cause.message());
  }

  [[nodiscard]] Result<void> look() {
    VARPULIS_TRY(status_, ask("GET", "/api/v1/cluster/status"));
    const std::vector<data::Map> coordinators = objects_member(status_, "coordinators");
    for (const data::Map& each : coordinators) {
      const std::string url = text_member(each, "url");
      if (!url.empty() && std::ranges::find(urls_, url) == urls_.end()) urls_.push_back(url);
    }
    data::Map description;
    // Unlike `/health`, which a worker would answer itself.
    if (coordinators.empty()) { VARPULIS_TRY(description, ask("GET", "/api/v1/openapi.json")); }
    machines_ = machines_in(status_, text_member(object_member(description, "info").value_or(data::Map()), "version"));
    return {};
  }

  [[nodiscard]] std::string trouble() const {
    // Neither missing coordinators nor a pipeline that a tenant's broker stalls must block an upgrade.
    if (const auto of_nodes = settings_.troubles_in(status_, false); !of_nodes.empty()) return of_nodes.front();
    for (const data::Map& each : objects_member(status_, "pipelines")) {
      const std::string name = text_member(each, "name"), problem = text_member(each, "trouble");
      if (!problem.empty() && !stopped_before_.contains(name)) return fmt::format("{}: {}", name, problem);
      if (text_member(each, "status") == "starting" && !stopped_before_.contains(name)) return name + " is starting";
      if (!text_member(each, "moves_to").empty()) return name + " is moving";
    }
    return {};
  }

  [[nodiscard]] Result<void> await_health() {
    int in_a_row = 0;
    return await([&]() -> Result<std::string> {
      const int before = std::exchange(in_a_row, 0);
      VARPULIS_CHECK(look());
      if (std::string what = trouble(); !what.empty()) return what;
      in_a_row = before + 1;
      return std::string(in_a_row < healthy_looks ? "confirming that the cluster stays healthy" : "");
    });
  }

  [[nodiscard]] Result<void> ask_for_restart(const UpgradeMachine& machine, bool is_dry_run) {
    if (!machine.has_worker) return Error(ErrorCode::invalid_argument, "the node has no worker");
    VARPULIS_CHECK(ask("POST", fmt::format("/api/v1/cluster/workers/{}/restart", api_client::path_part(machine.name)),
                       JsonObject().set("dry_run", is_dry_run).text()));
    return {};
  }

  [[nodiscard]] Result<void> drain(const std::string& worker) {
    std::set<std::string> with_files;
    VARPULIS_CHECK(await([&]() -> Result<std::string> {
      VARPULIS_TRY(const data::Map answer,
                   ask("POST", fmt::format("/api/v1/cluster/workers/{}/drain", api_client::path_part(worker)),
                       R"({"timeout_secs": 5})"));
      for (const data::Map& each : objects_member(answer, "pipelines_left")) {
        const std::string name = text_member(each, "pipeline_name"), reason = text_member(each, "reason");
        // A leader of release 11c6489b sends no code.
        if (cause_code_of(each) != "local_files" && reason != "it uses local files")
          return fmt::format("pipeline {} has not moved: {}", name, reason);
        with_files.insert(name);
      }
      return std::string();
    }));
    say(with_files.empty()
            ? fmt::format("{} is drained.", worker)
            : fmt::format("These pipelines use local files, so they stay on {} and pause during its restart: {}.",
                          worker, fmt::join(with_files, ", ")));
    return {};
  }

  [[nodiscard]] Result<void> await_return(const UpgradeMachine& machine, bool is_drained) {
    return await([&]() -> Result<std::string> {
      VARPULIS_CHECK(look());
      const auto now = std::ranges::find(machines_, machine.name, &UpgradeMachine::name);
      // It has been forgotten meanwhile.
      if (now == machines_.end() || now->has(process_.release)) return std::string();
      // Only a new process is drained no more.
      if (is_drained && now->is_ready && now->releases.front() != process_.release)
        return Error(ErrorCode::invalid_argument,
                     fmt::format("the node restarted with version {}. Hint: install version {} on that node",
                                 one_line(now->releases.front()), process_.release));
      return fmt::format("{} has not rejoined with version {}", machine.name, process_.release);
    });
  }

  [[nodiscard]] Result<void> upgrade(const UpgradeMachine& machine) {
    const bool is_drained = machine.has_worker && std::ranges::count(machines_, true, &UpgradeMachine::has_worker) > 1;
    if (is_drained) {
      VARPULIS_CHECK(drain(machine.name));
      VARPULIS_CHECK(await_health());
    } else if (machine.has_worker) {
      say(fmt::format("{} is the only worker, so its pipelines pause during the restart.", machine.name));
    }
    if (settings_.command.empty()) {
      // Without an answer it may be ending already; whether it comes back decides.
      const Result<void> asked = ask_for_restart(machine, false);
      if (!asked && asked.error().code() != ErrorCode::unavailable) return asked.error();
    } else {
      VARPULIS_CHECK(run_for_machine(settings_.command, machine.name));
    }
    VARPULIS_CHECK(await_return(machine, is_drained));
    VARPULIS_CHECK(await_health());
    say(fmt::format("{} rejoined with version {}.", machine.name, process_.release));
    return {};
  }

  [[nodiscard]] Result<void> rebalance() {
    const auto asked = [this]() -> Result<std::string> {
      VARPULIS_TRY(const data::Map answer, ask("POST", "/api/v1/cluster/rebalance"));
      // These two last for some seconds after a change of leader.
      for (const data::Map& each : objects_member(answer, "passed_over")) {
        if (const std::string code = cause_code_of(each);
            code == "worker_not_reported" || code == "jetstream_unavailable")
          return fmt::format("{} {}", text_member(each, "worker_id"), text_member(each, "reason"));
      }
      return std::string();
    };
    VARPULIS_CHECK(await(asked));
    return await_health();
  }

  const UpgradeSettings& settings_;
  const Foreground& process_;
  api_client::Client* server_;
  std::unique_ptr<api_client::Client> other_server_;
  std::vector<std::string> urls_;  // that of `server_` first
  data::Map status_;
  std::vector<UpgradeMachine> machines_;
  std::set<std::string> stopped_before_;  // names of pipelines, whose trouble is not of this upgrade
};

}  // namespace

Result<void> upgrade_cluster(const Foreground& process, api_client::Client& server, const UpgradeSettings& settings) {
  Upgrade upgrade(process, server, settings);
  if (const Result<void> may_begin = upgrade.check(); !may_begin)
    return Error(may_begin.error().code(), "cannot start the upgrade: " + may_begin.error().message());
  return upgrade.carry_out();
}

}  // namespace varpulis::node
