// `varpulis cluster status`, `drain`, `remove-worker`, `move` and `rebalance`.
#include "api_client/path.h"
#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/cluster/backup/cluster_backup.h"
#include "apps/varpulis/cluster/foreground.h"
#include "apps/varpulis/cluster/machine/machine_command.h"
#include "apps/varpulis/remote/health_text.h"
#include "apps/varpulis/remote/remote_options.h"
#include "base/display_width.h"
#include "data/members.h"
#include "library/run_clock.h"
#include "node/machine/upgrade.h"

namespace varpulis::app {
namespace {

constexpr std::string_view local_coordinator = "http://127.0.0.1:9100";
constexpr std::int64_t drain_step_seconds = 10;  // of one request

Result<data::Map> ask_cluster(api_client::Client& server, std::string_view method, std::string_view path,
                              std::string_view body = {}) {
  VARPULIS_TRY(api_client::Client::Answer answer, server.call(method, fmt::format("/api/v1/cluster/{}", path), body));
  if (!answer.is_refusal()) return std::move(answer.body);
  if (answer.status == 404 && text_member(answer.body, "code") == "not_found")
    return Error(
        ErrorCode::not_found,
        fmt::format("{} is a standalone server, not a cluster node. Hint: set --server to a coordinator or worker",
                    server.url()));
  return answer.refusal();
}

std::string table_of(
    const std::vector<data::Map>& rows,
    const std::vector<std::pair<std::string_view, std::function<std::string(const data::Map&)>>>& columns) {
  std::vector<TableColumn> table;
  for (const auto& [heading, cell_of] : columns) {
    TableColumn& column = table.emplace_back(TableColumn{.heading = std::string(heading), .cells = {}});
    for (const data::Map& row : rows) column.cells.push_back(one_line(cell_of(row)));
  }
  return rows.empty() ? std::string() : "\n" + text_table(table);
}

void add_trouble(std::vector<std::string>& troubles, std::string_view subject, const data::Map& entry) {
  if (const std::string text = text_member(entry, "trouble"); !text.empty())
    troubles.push_back(fmt::format("{}: {}", subject, text));
}

std::vector<std::string> troubles_in(const data::Map& status, bool counts_missing) {
  std::vector<std::string> troubles;
  add_trouble(troubles, "the coordinator", status);
  const std::vector<data::Map> workers = objects_member(status, "workers");
  if (workers.empty())
    troubles.emplace_back("no worker has registered. Hint: start one with `varpulis server --coordinator URL`");
  add_trouble(troubles, "JetStream", object_member(status, "jetstream").value_or(data::Map()));
  const std::vector<data::Map> coordinators = objects_member(status, "coordinators");
  if (const std::int64_t wanted = number_member(status, "coordinators_wanted");
      counts_missing && std::ssize(coordinators) < wanted)
    troubles.push_back(fmt::format(
        "only {} of {} coordinators have joined, so the cluster cannot tolerate a node failure yet. Hint: add the "
        "remaining coordinators",
        coordinators.size(), wanted));
  for (const data::Map& each : coordinators)
    add_trouble(troubles, "the coordinator " + text_member(each, "name"), each);
  for (const data::Map& each : workers) {
    add_trouble(troubles, text_member(each, "id"), each);
    if (text_member(each, "status") == "unhealthy")
      troubles.push_back(fmt::format(
          "{0} has sent no heartbeat for {1} s. Hint: restart the worker, or run `varpulis cluster remove-worker {0}`",
          text_member(each, "id"), number_member(each, "seconds_since_heartbeat")));
  }
  return troubles;
}

std::string route_label(const data::Map& route) {
  return fmt::format("{}: {} -> {}", text_member(route, "group_name"), text_member(route, "source_pipeline"),
                     text_member(route, "target_pipeline"));
}

std::string route_lag(const data::Map& route) {
  return route.find("lag_rows") == nullptr ? "unknown" : std::to_string(number_member(route, "lag_rows"));
}

void add_pipeline_troubles(const data::Map& status, std::vector<std::string>& troubles) {
  for (const data::Map& each : objects_member(status, "routes")) {
    if (const std::string error = text_member(each, "error"); !error.empty())
      troubles.push_back(fmt::format("route {}: {}", route_label(each), error));
  }
  for (const data::Map& each : objects_member(status, "pipelines"))
    add_trouble(troubles, text_member(each, "name"), each);
  for (const data::Map& each : objects_member(status, "pipelines")) {
    if (!text_member(each, "stalled").empty())
      troubles.push_back(fmt::format("pipeline {} is stalled and its timers are suspended: {}",
                                     text_member(each, "name"), text_member(each, "stalled")));
    if (const std::string cause = text_member(each, "degraded"); !cause.empty())
      troubles.push_back(fmt::format("pipeline {} is degraded: {}", text_member(each, "name"), cause));
  }
}

std::string status_text(const data::Map& status, const std::vector<std::string>& troubles) {
  const auto text = [](std::string_view name) {
    return [name](const data::Map& row) { return text_member(row, name); };
  };
  // Heartbeats do not count the events of shuffle tasks; `varpulis scale` shows them.
  const auto events = [](const data::Map& row) {
    return text_member(row, "task") == "shuffle" ? "-" : std::to_string(number_member(row, "events_processed"));
  };
  const auto number = [](std::string_view name) {
    return [name](const data::Map& row) { return std::to_string(number_member(row, name)); };
  };
  const auto durability = [](const data::Map& row) -> std::string {
    if (text_member(row, "task") == "shuffle") return "-";
    std::string value = text_member(row, "survives");
    if (value == "its machine") return "replicated";
    if (value == "its process") return "local";
    return value;
  };
  const auto place = [](const data::Map& row) {
    return text_member(row, "worker_id") +
           (text_member(row, "moves_to").empty() ? "" : " -> " + text_member(row, "moves_to"));
  };
  const std::vector<data::Map> workers = objects_member(status, "workers"),
                               pipelines = objects_member(status, "pipelines");
  const auto count = [](const std::vector<data::Map>& rows, std::string_view word) {
    return std::ranges::count_if(rows, [word](const data::Map& row) { return text_member(row, "status") == word; });
  };
  std::vector<data::Map> whole = pipelines;
  std::erase_if(whole, [](const data::Map& row) { return !text_member(row, "task").empty(); });
  std::string out = fmt::format("{} of {} workers are ready, {} of {} pipelines are running.\n",
                                count(workers, "ready"), workers.size(), count(whole, "running"), whole.size());
  if (const std::optional<data::Map> stream = object_member(status, "jetstream")) {
    out += fmt::format("JetStream is {}, {} of {} MB used.\n", truth_member(*stream, "up") ? "up" : "down",
                       number_member(*stream, "bytes") >> 20U, number_member(*stream, "max_bytes") >> 20U);
  }
  if (const std::string mode = text_member(status, "member_tls"); !mode.empty())
    out += mode == "require" ? "Nodes use mutual TLS.\n" : "Nodes have not switched to mutual TLS yet.\n";
  for (const std::string& trouble : troubles) out += fmt::format("! {}\n", one_line(trouble));
  if (number_member(status, "issue_count") > 0) out += health_text("Pipeline health", status);
  out += table_of(
      objects_member(status, "coordinators"),
      {{"coordinator", text("name")}, {"role", text("role")}, {"version", text("version")}, {"address", text("url")}});
  out += table_of(workers, {{"worker", text("id")},
                            {"status", text("status")},
                            {"pipelines", number("pipelines_running")},
                            {"version", text("version")},
                            {"address", text("address")}});
  out += table_of(pipelines, {{"pipeline", text("name")},
                              {"status", text("status")},
                              {"worker", place},
                              {"durability", durability},
                              {"events", events}});
  return out + table_of(objects_member(status, "routes"), {{"route", route_label},
                                                           {"status", text("status")},
                                                           {"transport", text("transport")},
                                                           {"lag (rows)", route_lag}});
}

Result<int> show_cluster(api_client::Client& server, const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const data::Map status, ask_cluster(server, "GET", "status?health=true"));
  std::vector<std::string> troubles = troubles_in(status, true);
  add_pipeline_troubles(status, troubles);
  session.out.write(invocation.has("json") ? data::json_lines_of({status}) : status_text(status, troubles));
  if (invocation.has("check") && status.find("level") == nullptr)
    session.error.write(health_text("Pipeline health", status));
  if (invocation.has("check") && !passes_health_check(status)) return exit_found;
  return troubles.empty() ? exit_fine : exit_found;
}

Result<int> drain_machine(api_client::Client& server, const std::string& worker, Session& session) {
  for (std::int64_t moved = 0;;) {
    VARPULIS_TRY(const data::Map answer,
                 ask_cluster(server, "POST", fmt::format("workers/{}/drain", api_client::path_part(worker)),
                             JsonObject().set("timeout_secs", drain_step_seconds).text()));
    moved += number_member(answer, "pipelines_migrated");
    const std::vector<data::Map> left = objects_member(answer, "pipelines_left");
    if (std::ranges::any_of(left, [](const data::Map& each) { return truth_member(each, "moves"); })) continue;
    if (left.empty())
      return session.out.write(fmt::format(
                 "{} is drained: {} pipelines moved. No pipelines are placed on this worker until it restarts.\n",
                 worker, moved)),
             exit_fine;
    for (const data::Map& each : left)
      session.error.write(fmt::format("pipeline {} was not moved: {}\n", one_line(text_member(each, "pipeline_name")),
                                      one_line(text_member(each, "reason"))));
    return Error(ErrorCode::unavailable,
                 fmt::format("drain incomplete: {} pipelines moved, {} remain on {}. Hint: "
                             "resolve the causes listed above (for local files, redeploy the pipeline with network "
                             "connectors instead of files); the remaining "
                             "pipelines then move automatically",
                             moved, left.size(), worker));
  }
}

Result<int> forget_machine(api_client::Client& server, const std::string& worker, bool is_confirmed, Session& session) {
  VARPULIS_TRY(const data::Map status, ask_cluster(server, "GET", "status"));
  std::vector<std::string> lost;
  for (const data::Map& each : objects_member(status, "pipelines")) {
    if (text_member(each, "worker_id") == worker && text_member(each, "survives") != "its machine")
      lost.push_back(one_line(text_member(each, "name")));
  }
  if (!lost.empty() && !is_confirmed)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the state of {} is stored only on {} and would be lost. Hint: drain the worker first; if "
                             "that node is permanently down, pass --yes to restart the pipelines "
                             "elsewhere with empty state",
                             fmt::join(lost, ", "), worker));
  VARPULIS_CHECK(ask_cluster(server, "DELETE", fmt::format("workers/{}", api_client::path_part(worker))));
  session.out.write(
      fmt::format("Worker {} removed.{}\n", worker,
                  lost.empty() ? std::string()
                               : fmt::format(" These pipelines restart with empty state: {}.", fmt::join(lost, ", "))));
  return exit_fine;
}

Result<int> run_action(const Invocation& invocation, Session& session) {
  const std::vector<std::string>& words = invocation.positionals;
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session, local_coordinator));
  api_client::Client& server = *remote.server;
  if (words[0] == "status") return show_cluster(server, invocation, session);
  if (words[0] == "drain") return drain_machine(server, words[1], session);
  if (words[0] == "remove-worker") return forget_machine(server, words[1], invocation.has("yes"), session);
  if (words[0] == "move") {
    VARPULIS_CHECK(ask_cluster(server, "POST", fmt::format("pipelines/-/{}/migrate", api_client::path_part(words[1])),
                               JsonObject().set("target_worker_id", words[2]).text()));
    session.out.write(fmt::format("Started moving {} to {}.\n", words[1], words[2]));
    return exit_fine;
  }
  VARPULIS_TRY(const data::Map answer, ask_cluster(server, "POST", "rebalance"));
  if (invocation.has("json")) return session.out.write(data::json_lines_of({answer})), exit_fine;
  session.out.write(fmt::format("Started moving {} pipelines.\n", number_member(answer, "migrations_started")));
  for (const data::Map& each : objects_member(answer, "passed_over"))
    session.out.write(fmt::format("Skipped {}: the worker {}.\n", one_line(text_member(each, "worker_id")),
                                  one_line(text_member(each, "reason"))));
  return exit_fine;
}

Result<int> run_upgrade(const Invocation& invocation, Session& session) {
  if (invocation.has("run") && invocation.text("run").find("{machine}") == std::string::npos)
    return Error(ErrorCode::invalid_argument,
                 "--run lacks the placeholder {machine} for the node name. Example: 'ssh {machine} sudo systemctl "
                 "restart varpulis-worker'");
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session, local_coordinator));
  RunClock clock(session.interrupted);
  VARPULIS_CHECK(node::upgrade_cluster(foreground_of(session, clock), *remote.server,
                                       {invocation.text("run"), invocation.duration_ns("timeout"), &troubles_in}));
  return exit_fine;
}

Result<int> run_cluster_command(const Invocation& invocation, Session& session) {
  if (const std::optional<int> code = run_backup_action(invocation, session, local_coordinator)) return *code;
  if (const std::optional<int> code = run_machine_action(invocation, session)) return *code;
  const std::string& action = invocation.positionals.front();
  for (const std::string_view name : {"run", "timeout"}) {
    if (invocation.gave(name) && action != "upgrade")
      return usage_error(
          session,
          fmt::format(
              "--{} is not valid for this action. Hint: omit the option, or use it with `varpulis cluster upgrade`",
              name));
  }
  const std::string_view names = action == "move"                                 ? " PIPELINE WORKER"
                                 : action == "drain" || action == "remove-worker" ? " WORKER"
                                                                                  : "";
  const bool has_json = action == "status" || action == "rebalance";
  const std::string_view flags = action == "status"          ? " [--json] [--check]"
                                 : has_json                  ? " [--json]"
                                 : action == "remove-worker" ? " [--yes]"
                                 : action == "upgrade"       ? " [--run COMMAND] [--timeout TIME]"
                                                             : "";
  const bool has_stray_option = (invocation.has("json") && !has_json) ||
                                (invocation.has("check") && action != "status") ||
                                (invocation.has("yes") && action != "remove-worker");
  if (has_stray_option || std::ssize(invocation.positionals) != 1 + std::ranges::count(names, ' '))
    return usage_error(session, fmt::format("invalid arguments. Usage: varpulis cluster {}{}{}", action, names, flags));
  return action == "upgrade" ? run_upgrade(invocation, session) : run_action(invocation, session);
}

}  // namespace

Command cluster_command() {
  return {
      .name = "cluster",
      .summary = "Create, join, inspect and maintain a cluster",
      .description =
          "`init` creates a cluster on this node, and `join TOKEN` adds this node to a cluster. Both then run the "
          "node's worker and, on the first "
          "three nodes, a coordinator. `start` runs an existing node. `token` creates a join token; `token list` "
          "and `token revoke ID` manage "
          "tokens. `rotate` replaces the cluster secret and the certificate authority while the cluster runs.\n\n"
          "`status` shows nodes, pipelines and issues. `drain WORKER` migrates the running pipelines off a worker "
          "and waits for completion. "
          "`remove-worker WORKER` removes a worker that is drained or permanently down. `move PIPELINE WORKER` and "
          "`rebalance` also migrate "
          "pipelines. `backup DIR` creates an online backup of tenants, pipelines and their state, and `restore "
          "DIR` restores it. `upgrade` "
          "performs a rolling upgrade: it restarts one node at a time until all run the version of this "
          "executable. --server can be any node of "
          "the cluster, and defaults to the local coordinator.",
      .examples = {{"create a cluster on the first node", "varpulis cluster init"},
                   {"check the health of the cluster", "varpulis cluster status"},
                   {"drain a node before maintenance", "varpulis cluster drain worker-1"}},
      .positionals = {{.name = "ACTION",
                       .kind = ValueKind::choice,
                       .summary = "Action to perform",
                       .required = true,
                       .choices = {"init", "join", "start", "token", "status", "drain", "remove-worker", "move",
                                   "rebalance", "backup", "restore", "upgrade", "rotate"}},
                      {.name = "NAME",
                       .kind = ValueKind::text,
                       .summary = "Arguments of the action: a worker, a pipeline and a worker (`move`), a token "
                                  "(`join`) or a backup directory",
                       .repeated = true}},
      .options = with_remote_options(with_backup_options(with_machine_options(
          {{.name = "json", .summary = "Print `status` or `rebalance` as JSON"},
           {.name = "check", .summary = "For `status`: also exit with status 3 for health issues, such as open alerts"},
           {.name = "yes", .summary = "Confirm `remove-worker` or `restore` even if pipeline state is lost"},
           text_option("run", "COMMAND",
                       "For `upgrade`: shell command that restarts a node not supervised by `cluster start`; "
                       "{machine} is replaced by the node name"),
           duration_option("timeout", "For `upgrade` and `rotate`: timeout of each step").or_default("5m")}))),
      .failure = "the cluster is unreachable or rejected the request, or pipelines remain on the drained node",
      .found = "`status` found issues",
      .run = &run_cluster_command};
}

}  // namespace varpulis::app
