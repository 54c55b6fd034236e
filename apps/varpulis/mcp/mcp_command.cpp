

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/cli/inner_command.h"
#include "apps/varpulis/cli/random_text.h"
#include "apps/varpulis/mcp/mcp_http.h"
#include "apps/varpulis/remote/remote_options.h"
#include "apps/varpulis/text/promises.h"
#include "library/run_clock.h"

namespace varpulis::app {
namespace {

constexpr std::size_t message_bytes_max = std::size_t{16} << 20U;
constexpr int look_interval = 1000;  // ms, at whether this program is to end

/// Messages are lines, and so are answers.
int serve_by_lines(Session& session, mcp::McpServer& server) {
  std::string bytes;
  char block[64 * 1024];
  while (!session.interrupted && session.out.is_open()) {
    if (!session.input.wait_readable(look_interval)) continue;
    const std::size_t count = session.input.read(block).value;
    if (count == 0) return exit_fine;  // the assistant has gone
    std::size_t begin = 0, searched = bytes.size();
    bytes.append(block, count);
    for (std::size_t end = bytes.find('\n', searched); end != std::string::npos; end = bytes.find('\n', begin)) {
      const std::string_view line = std::string_view(bytes).substr(begin, end - begin);
      if (line.find_first_not_of(" \t\r") != std::string_view::npos) {
        if (const std::optional<mcp::McpServer::Answer> answer = server.take(line))
          session.out.write(answer->text + "\n");
      }
      begin = end + 1;
    }
    bytes.erase(0, begin);
    if (bytes.size() > message_bytes_max)
      return fail(session, fmt::format("an MCP message exceeds the limit of {} MiB. Hint: send smaller "
                                       "messages, and check that the client ends each message with a newline",
                                       message_bytes_max >> 20U));
    session.out.flush();
  }
  return exit_fine;
}

Result<int> run(const Invocation& invocation, Session& session) {
  RunClock clock(session.interrupted);
  const auto connect = [&]() -> Result<std::unique_ptr<api_client::Client>> {
    VARPULIS_TRY(Remote remote, open_remote(invocation, session));
    return std::move(remote.server);
  };
  const bool is_by_http = invocation.has("http");
  mcp::McpServer server(
      session.catalog, clock,
      {.only_reads = invocation.has("read-only"),
       .uses_files = !invocation.has("no-files") && !is_by_http,
       .connect = connect,
       .temporary_directory = session.temporary_directory(),
       .new_session_id = [] { return random_text(); },
       .manual = [&](const std::string& page) { return print_of({"manual", "--format", page}, session); },
       .test_report = [&](const std::string& path) { return print_of({"test", "--verbose", path}, session); },
       .delivery_guarantees = [&](const plan::Plan& plan) { return promises_text(plan, session.catalog); }});
  return is_by_http ? serve_mcp_by_http(invocation, session, server) : serve_by_lines(session, server);
}

}  // namespace

Command mcp_command() {
  return {
      .name = "mcp",
      .summary = "Run a Model Context Protocol (MCP) server for AI assistants",
      .description =
          "An assistant starts this command and communicates with it over standard input and output. The assistant can "
          "check and "
          "explain programs, test them on events, find out why a rule did not match and, if a server is specified, "
          "manage its "
          "pipelines. Programs under test run in a sandbox, without side effects.\n\n"
          "--http serves remote assistants. They must authenticate with the key, and no tool reads local files. See "
          "docs/guide/assistants.md for setup instructions.",
      .examples = {{"the command to configure in an assistant", "varpulis mcp"},
                   {"allow read-only access to a server",
                    "varpulis mcp --read-only --server https://rules.example.org"},
                   {"serve assistants over HTTP", "varpulis mcp --http"}},
      .options = with_remote_options(
          {{.name = "read-only", .summary = "Disable the tools that deploy pipelines or send events to the server"},
           {.name = "no-files", .summary = "Prevent tools from reading local files"},
           {.name = "http",
            .kind = ValueKind::text,
            .value_name = "ADDRESS",
            .bare_value = "9010",
            .summary = "Port on 127.0.0.1, or address such as 0.0.0.0:9010, on which to serve MCP over HTTP at /mcp"},
           {.name = "key",
            .kind = ValueKind::text,
            .value_name = "KEY",
            .environment = "VARPULIS_MCP_KEY",
            .summary = "Bearer token that clients must send with --http. Default: a random key"},
           {.name = "tls-cert",
            .kind = ValueKind::file,
            .value_name = "FILE",
            .summary = "TLS certificate chain (PEM), which enables HTTPS for --http"},
           {.name = "tls-key",
            .kind = ValueKind::file,
            .value_name = "FILE",
            .summary = "Private key for --tls-cert (PEM)"}}),
      .failure = "the client violated the protocol, or the address is already in use",
      .run = &run};
}

}  // namespace varpulis::app
