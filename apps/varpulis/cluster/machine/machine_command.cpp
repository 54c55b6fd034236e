#include "apps/varpulis/cluster/machine/machine_command.h"

#include "apps/varpulis/cluster/node_support.h"

namespace varpulis::app {
namespace {

std::string token_misuse(const Invocation& invocation) {
  const std::vector<std::string>& words = invocation.positionals;
  const bool creates = words.size() == 1 || (words.size() == 2 && words[1] == "create");
  if (creates && invocation.duration_ns("ttl") <= 0)
    return fmt::format("--ttl must be positive, got {}", invocation.text("ttl"));
  const bool manages = (words.size() == 2 && words[1] == "list") || (words.size() == 3 && words[1] == "revoke");
  if (creates || (manages && !invocation.has("ttl"))) return {};
  return "invalid arguments. Usage: varpulis cluster token [create [--ttl TIME] | list | revoke ID]";
}

/// What is wrong with the words; empty: nothing.
std::string machine_misuse(const Invocation& invocation, bool is_machine_action) {
  const std::string& action = invocation.positionals.front();
  const std::vector<Option> own = with_machine_options({});
  for (const Option& option : invocation.command->options) {
    // Variables are set for other commands, too.
    if (!invocation.gave(option.name) || !option.environment.empty()) continue;
    const bool is_own = std::ranges::find(own, option.name, &Option::name) != own.end();
    const bool fits = action == "rotate"         ? option.name == "state-dir" || option.name == "timeout"
                      : action == "token"        ? option.name == "state-dir" || option.name == "ttl"
                      : !is_own                  ? !is_machine_action
                      : option.name == "replace" ? action == "join"
                                                 : is_machine_action && option.name != "ttl";
    if (!fits)
      return fmt::format("--{} is not valid for `varpulis cluster {}`. Hint: omit the option", option.name, action);
  }
  if (action == "token") return token_misuse(invocation);
  if (is_machine_action && invocation.positionals.size() > (action == "join" ? 2U : 1U))
    return fmt::format("too many arguments. Usage: varpulis cluster {}{} [OPTIONS]", action,
                       action == "join" ? " TOKEN" : "");
  return {};
}

Option machine_port_option(std::string_view name, std::string_view default_value, std::string_view summary) {
  return integer_option(name, "N", summary).or_default(default_value).within(1, 65532);
}

}  // namespace

std::vector<Option> with_machine_options(std::vector<Option> own) {
  own.insert(
      own.end(),
      {directory_option("state-dir",
                        "For init, join, start, token and rotate: state directory of this node, which also stores the "
                        "options below. Default: "
                        "~/.local/state/varpulis/machine"),
       text_option("name", "NAME", "Name of this node. Default: derived from the host name"),
       text_option("address", "HOST",
                   "Address at which other nodes reach this node. Default: its first address, or its address in the "
                   "cluster's network"),
       machine_port_option("port", "9100", "Port of this node's coordinator"),
       machine_port_option("worker-port", "9000", "Port of this node's worker"),
       machine_port_option("engine-port", {},
                           "First of four ports for this node's etcd and nats-server. Default: free ports above "
                           "--port, starting at 9120 for port "
                           "9100"),
       text_option("checkpoint-store", "LOCATION",
                   "Checkpoint location: a directory shared by all nodes, or s3://BUCKET/PREFIX. Default: the setting "
                   "obtained with the join "
                   "token, or JetStream"),
       text_option("coordinator-options", "OPTIONS",
                   "Additional space-separated options for this node's `varpulis coordinator`"),
       text_option("worker-options", "OPTIONS",
                   "Additional space-separated options for this node's worker (`varpulis server`)"),
       {.name = "require-tls",
        .kind = ValueKind::choice,
        .value_name = "BOOL",
        .bare_value = "true",
        .summary =
            "Reject HTTP on the ports of this node, and accept only HTTPS. Default for join: the leader's setting",
        .choices = {"true", "false"}},
       duration_option("ttl", "For token: time until the new join token expires").or_default("24h"),
       text_option("replace", "NAME", "For join: name of a permanently lost node that this node replaces")});
  return own;
}

std::optional<int> run_machine_action(const Invocation& invocation, Session& session) {
  const std::string& action = invocation.positionals.front();
  const bool is_security = action == "token" || action == "rotate";
  const bool is_own = action == "init" || action == "join" || action == "start" || is_security;
  if (const Result<void> supported = check_node_support(); is_own && !is_security && !supported)
    return fail(session, supported.error());
  if (const std::string misuse = machine_misuse(invocation, is_own); !misuse.empty())
    return usage_error(session, misuse);
  if (!is_own) return std::nullopt;
  const Result<void> done = is_security ? run_security_action(invocation, session) : run_machine(invocation, session);
  return done ? exit_fine : fail(session, done.error());
}

}  // namespace varpulis::app
