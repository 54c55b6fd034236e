// Tools about the programs of a server. Programs are named by their id or name; `pipeline_group` is what older clients call that.

#include <nlohmann/json.hpp>

#include "api_client/pipelines.h"
#include "data/json_tree.h"
#include "data/members.h"
#include "mcp/server.h"
#include "sema/parser_options.h"
#include "sql/translate.h"

namespace varpulis::mcp {
namespace {

using api_client::Pipeline;
using Json = McpTool::Json;

Json json_of(const data::Map& map) { return data::ordered_json_tree(json_text_of(data::Value::map(map))); }

Result<Pipeline> program_named(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(api_client::Client* const remote, server.remote());
  const std::string name = text_argument(arguments, "pipeline");
  return find_pipeline(*remote, name.empty() ? text_argument(arguments, "pipeline_group") : name);
}

Result<Json> asked(McpServer& server, const std::string& path, std::string_view posted = {}) {
  VARPULIS_TRY(api_client::Client* const remote, server.remote());
  VARPULIS_TRY(const data::Map answer, remote->ask(posted.empty() ? "GET" : "POST", path, posted));
  return json_of(answer);
}

/// As `varpulis deploy` does it: what runs under this name already is replaced, and keeps its state.
Result<Json> deploy(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(api_client::Client* const remote, server.remote());
  const std::string name = text_argument(arguments, "name");
  VARPULIS_TRY(const std::vector<Pipeline> programs, list_pipelines(*remote));
  const Result<Pipeline> former = choose_pipeline(programs, name);
  if (!former && former.error().code() != ErrorCode::not_found) return former.error();
  VARPULIS_TRY(const auto answer,
               deploy_source(*remote, name, text_argument(arguments, "source"), former ? &*former : nullptr));
  if (answer.is_refusal()) {
    const Json refusal = json_of(answer.body);
    const Error error = answer.refusal();
    if (!refusal.contains("diagnostics")) return error;
    return Error(error.code(), fmt::format("{}\n{}", error.message(),
                                           refusal["diagnostics"].dump(2, ' ', false, Json::error_handler_t::replace)));
  }
  Json result = json_of(answer.body);
  result["replaced"] = former.ok();
  if (!former) return result;
  result.erase("reloaded");
  result["id"] = former->id;
  result["name"] = former->name;
  result["status"] = former->is_paused() ? "paused" : "running";
  return result;
}

Result<Json> list(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(api_client::Client* const remote, server.remote());
  VARPULIS_TRY(const std::vector<Pipeline> programs, list_pipelines(*remote));
  const std::string wanted = text_argument(arguments, "status");
  Json found = Json::array();
  for (const Pipeline& each : programs) {
    if (each.status.starts_with(wanted))
      found.push_back({{"id", each.id}, {"name", each.name}, {"status", each.status}, {"uptime_secs", each.uptime}});
  }
  Json result = {{"pipelines", std::move(found)}, {"total", programs.size()}};
  if (!wanted.empty()) result["filtered_total"] = result["pipelines"].size();
  return result;
}

Result<Json> numbers(McpServer& server, const Json& arguments) {
  if (text_argument(arguments, "pipeline_group").empty()) return asked(server, "/api/v1/usage");
  VARPULIS_TRY(const Pipeline program, program_named(server, arguments));
  return asked(server, program.path("/metrics"));
}

Result<Json> topology(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(const Pipeline program, program_named(server, arguments));
  return asked(server, program.path("/topology"));
}

Result<Json> letters(McpServer& server, const Json& arguments) {
  constexpr std::int64_t usual = 20, most = 1000;
  const std::int64_t limit = arguments.value("limit", usual);
  if (limit < 1 || limit > most)
    return Error(ErrorCode::invalid_argument, fmt::format("`limit` must be between 1 and {}, got {}", most, limit));
  VARPULIS_TRY(const Pipeline program, program_named(server, arguments));
  return asked(server, program.path(fmt::format("/dlq?limit={}", limit)));
}

Result<Json> inject(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(const Pipeline program, program_named(server, arguments));
  const Json event = {{"event_type", text_argument(arguments, "event_type")},
                      {"fields", arguments.value("fields", Json::object())}};
  return asked(server, program.path("/events"), event.dump(-1, ' ', false, Json::error_handler_t::replace));
}

/// What there is to know about a program that has alerted, or has not.
Result<Json> explain_alert(McpServer& server, const Json& arguments) {
  VARPULIS_TRY(const Pipeline program, program_named(server, arguments));
  Json report = {{"pipeline", json_of(program.all)}};
  for (const auto& [name, path] : {std::pair("metrics", "/metrics"), std::pair("topology", "/topology"),
                                   std::pair("dead_letters", "/dlq?limit=5")}) {
    const Result<Json> part = asked(server, program.path(path));
    report[name] = part ? *part : Json{{"error", part.error().message()}};
  }
  if (const std::string alert = text_argument(arguments, "alert_description"); !alert.empty())
    report["alert_description"] = alert;
  report["next"] =
      "Compare the rule (`source`) with the alert. Dead letters are input records that could not be parsed or rows "
      "that a sink "
      "rejected. A stream with no input events is receiving nothing from its source. `whynot` explains why a rule does "
      "not match.";
  return report;
}

/// The files that `.score(model: "...")` names.
void add_models(const std::vector<vpl::Link>& links, const Json& of, Json& models) {
  for (const vpl::Link& link : links) {
    const auto* const call = std::get_if<vpl::Call>(&link);
    if (call == nullptr || call->name.text != "score") continue;
    for (const vpl::Argument& each : call->arguments) {
      const auto* const file = each.value == nullptr ? nullptr : std::get_if<vpl::TextLiteral>(&each.value->node);
      if (file == nullptr || !each.name || each.name->text != "model") continue;
      Json model = {{"model", file->value}};
      model.update(of);
      models.push_back(std::move(model));
    }
  }
}

Result<Json> models(McpServer& server, const Json& /*arguments*/) {
  VARPULIS_TRY(api_client::Client* const remote, server.remote());
  VARPULIS_TRY(const std::vector<Pipeline> programs, list_pipelines(*remote));
  Json models = Json::array();
  for (const Pipeline& program : programs) {
    VARPULIS_TRY(const std::string source, pipeline_source(*remote, program));
    if (sql::is_sql(source)) continue;  // it cannot use models
    Diagnostics ignored;
    for (const vpl::Statement& each : vpl::parse(source, sema::parser_options(server.catalog()), ignored).statements) {
      if (const auto* const stream = std::get_if<vpl::StreamDeclaration>(&each.node))
        add_models(stream->links, {{"pipeline", program.name}, {"stream", stream->name.text}}, models);
    }
  }
  return Json{{"models", std::move(models)}};
}

constexpr std::string_view pipeline_summary = "The name or id of a pipeline on the server";
constexpr McpArgument pipeline_argument{
    .name = "pipeline", .type = "string", .summary = pipeline_summary, .is_needed = true};
constexpr McpArgument pipeline_group_argument{
    .name = "pipeline_group", .type = "string", .summary = pipeline_summary, .is_needed = true};
constexpr McpArgument event_type_argument{
    .name = "event_type", .type = "string", .summary = "Event type name", .is_needed = true};
constexpr McpArgument fields_argument{.name = "fields", .type = "object", .summary = "Event fields"};

}  // namespace

const std::vector<McpTool>& mcp_server_tools() {
  static const std::vector<McpTool> tools = {
      {.name = "list_pipelines",
       .title = "List pipelines",
       .summary = "List the pipelines deployed on the server, with their status.",
       .arguments = {{.name = "status",
                      .type = "string",
                      .summary = "Status to filter by: running, paused, stopped or error"}},
       .run = &list},
      {.name = "query_metrics",
       .title = "Get pipeline metrics",
       .summary =
           "Get the number of events processed and results emitted by a pipeline. Default: totals for all pipelines.",
       .arguments = {{.name = "pipeline_group", .type = "string", .summary = pipeline_summary}},
       .run = &numbers},
      {.name = "get_topology",
       .title = "Get pipeline topology",
       .summary = "Get the streams of a deployed pipeline, with their connections and metrics.",
       .arguments = {pipeline_argument},
       .run = &topology},
      {.name = "explain_alert",
       .title = "Explain an alert",
       .summary = "Get the context of an alert: the pipeline's rule, metrics, streams and most recent dead letters.",
       .arguments = {pipeline_group_argument,
                     {.name = "alert_description", .type = "string", .summary = "Description of the alert"}},
       .gives_events = true,
       .run = &explain_alert},
      {.name = "list_dlq",
       .title = "List dead letters",
       .summary = "List the dead-letter queue of a pipeline: malformed input records and rows that a connector "
                  "rejected, each with the cause.",
       .arguments = {pipeline_argument,
                     {.name = "limit", .type = "integer", .summary = "Maximum number of entries. Default: 20"}},
       .gives_events = true,
       .run = &letters},
      {.name = "list_models",
       .title = "Models",
       .summary = "List the models that pipelines on the server use to score events.",
       .run = &models},
      {.name = "deploy_pipeline",
       .title = "Deploy a program",
       .summary = "Deploy a program to the server as a pipeline. An existing pipeline with the same name is replaced, "
                  "and compatible state is "
                  "preserved. Check the program with validate_vpl and ask the user first.",
       .arguments = {{.name = "name", .type = "string", .summary = "Pipeline name", .is_needed = true},
                     {.name = "source", .type = "string", .summary = "VPL or SQL source text", .is_needed = true}},
       .changes = true,
       .replaces = true,
       .run = &deploy},
      {.name = "inject_event",
       .title = "Send an event",
       .summary = "Send an event to a deployed pipeline and return the results. As with any other event, the results "
                  "raise real alerts and are "
                  "sent to the pipeline's connectors.",
       .arguments = {pipeline_argument, event_type_argument, fields_argument},
       .changes = true,
       .gives_events = true,
       .run = &inject},
      {.name = "search_events",
       .title = "Send an event (former name)",
       .summary = "Send an event. This is an alias of inject_event for older clients and does not search.",
       .arguments = {pipeline_group_argument, event_type_argument, fields_argument},
       .changes = true,
       .gives_events = true,
       .run = &inject},
  };
  return tools;
}

}  // namespace varpulis::mcp
