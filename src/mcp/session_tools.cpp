// Tools with which an assistant writes a program while its events come.
#include <nlohmann/json.hpp>

#include "mcp/server.h"

namespace varpulis::mcp {
namespace {

using Json = McpTool::Json;

/// What was dropped since this was last told, where there is any.
void tell_dropped(Json& result, McpSessions::Kept& kept) {
  if (const std::uint64_t dropped = std::exchange(kept.dropped, 0); dropped > 0) result["dropped"] = dropped;
}

Result<Json> start(McpServer& server, const Json& arguments) {
  const std::string id = server.options().new_session_id();
  VARPULIS_TRY(McpSessions::Writing* const writing, server.writings().begin(id));
  if (const std::string source = text_argument(arguments, "vpl"); !source.empty()) writing->session->take({{"cmd", "load_vpl"}, {"vpl", source}});
  Json streams = Json::array(), responses = writing->responses.take(SIZE_MAX);
  for (const Json& each : responses) {
    if (each["type"] == "loaded") streams = each["streams"];
  }
  return Json{{"session_id", id}, {"streams", std::move(streams)}, {"loaded", std::move(responses)}};
}

Result<Json> send(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(McpSessions::Writing* const writing, server.writings().find(text_argument(arguments, "session_id")));
  writing->session->take(arguments["command"]);
  Json result = {{"responses", writing->responses.take(SIZE_MAX)}, {"events_waiting", writing->outputs.all.size()}};
  tell_dropped(result, writing->responses);
  return result;
}

Result<Json> events(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(McpSessions::Writing* const writing, server.writings().find(text_argument(arguments, "session_id")));
  writing->session->go_on();  // deadlines that have passed since
  constexpr std::int64_t usual = 100;
  const std::int64_t limit = arguments.value("limit", usual);
  if (limit < 1) return Error(ErrorCode::invalid_argument, fmt::format("`limit` must be at least 1, got {}", limit));
  Json result = {{"events", writing->outputs.take(static_cast<std::size_t>(limit))}, {"left", writing->outputs.all.size()}};
  tell_dropped(result, writing->outputs);
  return result;
}

constexpr McpArgument session_id_argument{.name = "session_id",
                                          .type = "string",
                                          .summary = "Session id returned by start_interactive_session",
                                          .is_needed = true};

}  // namespace

const std::vector<McpTool>& mcp_session_tools() {
  static const std::vector<McpTool> tools = {
      {.name = "start_interactive_session",
       .title = "Try a program on events",
       .summary = "Start a session for developing a program and testing it on events. The session runs locally, does "
                  "not contact a server, and "
                  "expires after ten idle minutes.",
       .arguments = {{.name = "vpl", .type = "string", .summary = "Initial program"}},
       .run = &start},
      {.name = "send_interactive_command",
       .title = "Send a command to a session",
       .summary = "Send a command to a session. {\"cmd\": \"append_vpl\", \"vpl\": \"stream ...\"} adds statements, "
                  "replacing any with the same "
                  "name; load_vpl replaces the program; {\"cmd\": \"inject\", \"event_type\": \"Reading\", \"data\": "
                  "{\"celsius\": 31}} sends an "
                  "event; {\"cmd\": \"generate\", \"schema\": \"Reading\", \"rate\": 10, \"duration\": 5} generates "
                  "events; {\"cmd\": "
                  "\"advance\", \"seconds\": 300} advances time, closing windows and triggering timeouts. Other "
                  "commands: get_source, "
                  "get_streams, get_topology, get_metrics, set_trace, stop_generate, quit. Retrieve the results with "
                  "get_interactive_events.",
       .arguments =
           {session_id_argument,
            {.name = "command", .type = "object", .summary = "One command, with its name as `cmd`", .is_needed = true}},
       .gives_events = true,
       .run = &send},
      {.name = "get_interactive_events",
       .title = "Get session results",
       .summary = "Get the results that a session has emitted since the previous call, oldest first.",
       .arguments = {session_id_argument,
                     {.name = "limit", .type = "integer", .summary = "Maximum number of results. Default: 100"}},
       .gives_events = true,
       .run = &events},
  };
  return tools;
}

}  // namespace varpulis::mcp
