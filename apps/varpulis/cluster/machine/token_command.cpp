// `varpulis cluster token [create | list | revoke ID]`.
#include "apps/varpulis/cluster/machine/machine_command.h"
#include "base/display_width.h"
#include "node/machine/machine_children.h"
#include "node/security/join_tokens.h"

namespace varpulis::app {
namespace {

std::string join_instructions(const LocalNode& node, const node::JoinToken& token) {
  std::string server = node::MachineChildren(node.file, node.directory).url();
  // With https, the node has a certificate of the user's, which needs no pin.
  if (!token.legacy && server.starts_with("http:"))
    server = fmt::format("https{} VARPULIS_CA_PIN={}", server.substr(server.find(':')), token.pins);
  return fmt::format(
      "On each additional node:\n"
      "  varpulis cluster join {}\n"
      "To use the cluster:\n"
      "  export VARPULIS_SERVER={} VARPULIS_API_KEY={}\n",
      node::token_text(token).reveal(), server, node.file.cluster.key.reveal());
}

/// Until the switch, the leader may run a release that cannot redeem a token.
Result<void> print_legacy_token(const LocalNode& node, const Invocation& invocation) {
  if (invocation.positionals.size() > 1 || invocation.has("ttl"))
    return Error(ErrorCode::unsupported,
                 "expiring tokens need a cluster that has switched to mutual TLS. Hint: upgrade all nodes to this "
                 "release, then retry");
  node.session.error.write(
      "warning: this token contains the root API key and does not expire, because the cluster has not switched to "
      "mutual TLS. Hint: upgrade all nodes\n");
  node.session.out.write(join_instructions(node, {.legacy = node.file.cluster}));
  return {};
}

Result<void> list_join_tokens(const LocalNode& node, node::SecurityStore& store) {
  VARPULIS_TRY(const std::vector<node::SecurityStore::Token> tokens, store.tokens());
  node.session.out.write("id            expires\n");
  for (const node::SecurityStore::Token& each : tokens) {
    if (node.clock.date() < each.expires_at)
      node.session.out.write(fmt::format("{}  {}\n", each.id, node::token_expiry_text(each)));
  }
  return {};
}

Result<void> revoke_join_token(const LocalNode& node, node::SecurityStore& store, const std::string& id) {
  if (id.starts_with("varpulis"))
    return Error(ErrorCode::invalid_argument,
                 "expected the id of a token, got the token itself. Hint: `varpulis cluster token list` shows the "
                 "ids; `varpulis cluster rotate` revokes all tokens, including those of earlier releases");
  VARPULIS_TRY(const std::vector<node::SecurityStore::Token> tokens, store.tokens());
  if (std::ranges::find(tokens, id, &node::SecurityStore::Token::id) == tokens.end())
    return Error(ErrorCode::not_found,
                 fmt::format("unknown token id `{}`. Hint: `varpulis cluster token list` shows the ids", one_line(id)));
  VARPULIS_CHECK(store.remove_token(id));
  node.session.out.write(fmt::format("Token {} is revoked.\n", id));
  return {};
}

Result<Secret> create_invitation(const LocalNode& node, std::int64_t ttl) {
  node::NodeClient client(node.clock, node.directory, node.file.cluster);
  VARPULIS_TRY(const node::CreatedToken created, node::create_token(client, ttl));
  return Secret(join_instructions(node, created.token) +
                fmt::format("Token {} expires at {}.\n", created.record.id, node::token_expiry_text(created.record)));
}

}  // namespace

Result<void> announce_cluster(const LocalNode& node) {
  Secret text(fmt::format("Run `varpulis cluster token --state-dir {}` for join instructions.\n", node.directory));
  // The journal of a service is read by more people than may have the key.
  if (!node.session.environment("JOURNAL_STREAM") || node.session.out.is_terminal()) {
    VARPULIS_TRY(text, create_invitation(node, node::default_token_ttl));
  }
  node.session.out.write(fmt::format("\nThe cluster is initialized. {}\n", text.reveal()));
  node.session.out.flush();
  return {};
}

Result<void> run_token_command(const LocalNode& node, const Invocation& invocation) {
  VARPULIS_TRY(const std::optional<node::Trust> trust, node::read_trust_file(node.directory));
  if (!trust || trust->mode == node::TlsMode::accept) return print_legacy_token(node, invocation);
  const std::vector<std::string>& words = invocation.positionals;
  if (words.size() == 1 || words[1] == "create") {
    VARPULIS_TRY(const Secret text, create_invitation(node, invocation.duration_ns("ttl")));
    node.session.out.write(text.reveal());
    return {};
  }
  node::NodeClient client(node.clock, node.directory, node.file.cluster);
  VARPULIS_CHECK(client.coordinators());
  node::SecurityStore store(client.etcd(), client.threads());
  return words[1] == "list" ? list_join_tokens(node, store) : revoke_join_token(node, store, words[2]);
}

}  // namespace varpulis::app
