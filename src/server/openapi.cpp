#include "server/openapi.h"

#include <map>

#include "base/assert.h"
#include "base/json_writer.h"
#include "server/moves/messages.h"
#include "server/route.h"
#include "server/shape.h"

namespace varpulis::server {
namespace {

Shape shape_of(std::string_view text) {
  Result<Shape> shape = Shape::parse(text);
  VARPULIS_ASSERT(shape.ok());  // a test parses the whole table
  return std::move(shape).value();
}

JsonObject content(std::string_view type, const std::string& schema) { return JsonObject().set(type, JsonObject().set_json("schema", schema)); }

std::vector<std::string_view> names_in(std::string_view path) {
  std::vector<std::string_view> names;
  for (std::size_t at = path.find('{'); at != std::string_view::npos; at = path.find('{')) {
    path.remove_prefix(at + 1);
    names.push_back(path.substr(0, path.find('}')));
  }
  return names;
}

/// `get_api_v1_pipelines_id`
std::string id_of(const Route& route) {
  std::string id;
  for (const char c : fmt::format("{}{}", route.method, route.path)) {
    const char lower = c >= 'A' && c <= 'Z' ? static_cast<char>(c | 0x20) : c;
    if ((lower >= 'a' && lower <= 'z') || (lower >= '0' && lower <= '9')) id += lower;
    else if (!id.ends_with('_') && c != '}') id += '_';
  }
  return id;
}

/// What can be asked of something that `made` has made, whose id stands in the answer.
JsonObject links_of(const Route& made) {
  JsonObject links;
  for (const Route* const each : all_routes(true)) {
    const Route& route = *each;
    if (!route.path.starts_with(made.path) || !route.path.substr(made.path.size()).starts_with("/{")) continue;
    JsonObject parameters;
    for (const std::string_view name : names_in(made.path)) parameters.set(name, fmt::format("$request.path.{}", name));
    const std::string_view name = names_in(route.path.substr(made.path.size())).front();
    parameters.set(name, name == "name" ? "$response.body#/name" : "$response.body#/id");
    links.set(id_of(route), JsonObject().set("operationId", id_of(route)).set("parameters", parameters));
  }
  return links;
}

JsonObject answer_of(const Route& route) {
  JsonObject answer;
  answer.set("description", "Done.");
  if (route.status != 101) answer.set("content", content(route.gives_type, route.gives.empty() ? R"({"type": "string"})" : shape_of(route.gives).schema()));
  if (route.status == 201) answer.set("links", links_of(route));
  return answer;
}

/// A list in a query is one string of choices, separated by commas.
std::string query_schema(const Shape& shape) {
  if (shape.kind != Shape::Kind::list) return shape.schema();
  const auto named = std::ranges::find(named_shapes(), shape.element.front().name, &NamedShape::name);
  VARPULIS_ASSERT(named != named_shapes().end());
  const std::string choice = fmt::format("({})", fmt::join(shape_of(named->text).choices, "|"));
  return JsonObject().set("type", "string").set("pattern", fmt::format("^({0}(,{0})*)?$", choice)).text();
}

JsonList parameters_of(const Route& route) {
  JsonList parameters;
  for (const std::string_view name : names_in(route.path)) {
    parameters.add(JsonObject().set("name", name).set("in", "path").set("required", true).set_json("schema", R"({"type": "string"})"));
  }
  if (route.query.empty()) return parameters;
  for (const Shape::Member& member : shape_of(route.query).members) {
    parameters.add(JsonObject()
                       .set("name", member.name)
                       .set("in", "query")
                       .set("required", !member.is_optional)
                       .set_json("schema", query_schema(member.shape)));
  }
  return parameters;
}

/// As the scopes of keys have it.
std::string right_of(const Route& route) { return tenancy::Rights{static_cast<std::uint8_t>(route.right)}.text(); }

std::string needed(const Route& route) {
  switch (route.access) {
    case Route::Access::open: return "nothing";
    case Route::Access::person: return "a logged-in user";
    case Route::Access::tenant: return right_of(route);
    case Route::Access::administrator: return "the server's key";
    case Route::Access::either: return fmt::format("{}, or the server's key", right_of(route));
    case Route::Access::operators:
      return fmt::format("{} in the tenant `default`, or the server's key", right_of(route));
    case Route::Access::worker:
    case Route::Access::own_key: return "the server's key, in either header";
    case Route::Access::ticket: return "a move ticket";
  }
  return {};
}

/// The ways to authenticate, each with the right that it has to have.
std::string security_of(const Route& route) {
  const std::string right = fmt::format(R"(["{}"])", right_of(route)), either = fmt::format(R"({{"key": {0}}}, {{"token": {0}}})", right);
  switch (route.access) {
    case Route::Access::open: return "[]";
    case Route::Access::person: return R"([{"token": []}])";
    case Route::Access::tenant: return fmt::format("[{}]", either);
    case Route::Access::administrator: return R"([{"administrator": []}, {"token": ["server"]}])";
    case Route::Access::operators:
    case Route::Access::either: return fmt::format(R"([{}, {{"administrator": []}}])", either);
    case Route::Access::worker:
    case Route::Access::own_key: return R"([{"administrator": []}, {"key": ["server"]}, {"token": ["server"]}])";
    case Route::Access::ticket: return R"([{"ticket": []}])";
  }
  return {};
}

std::string operation_text(const Route& route) {
  JsonObject text;
  text.set("operationId", id_of(route)).set("summary", route.summary).set_json("parameters", parameters_of(route).text());
  if (!route.takes.empty())
    text.set("requestBody", JsonObject()
                                .set("required", !route.is_body_optional)
                                .set("content", content("application/json", shape_of(route.takes).schema())));
  if (route.takes_bytes) {
    const JsonObject bytes = content("application/octet-stream", R"({"type": "string", "format": "binary"})");
    text.set("requestBody", JsonObject().set("required", true).set("content", bytes));
  }
  JsonObject answers;
  answers.set(std::to_string(route.status), answer_of(route));
  answers.set("default", JsonObject()
                             .set("description", "The request was rejected or failed.")
                             .set("content", content("application/json", R"({"$ref": "#/components/schemas/Error"})")));
  text.set("responses", answers);
  return text.set_json("security", security_of(route)).text();
}

/// In a Markdown table, `|` ends the cell even inside a code span.
std::string table_cell(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '|') out += '\\';
    out += c;
  }
  return out;
}

}  // namespace

std::string openapi(std::string_view version, bool is_coordinator) {
  std::map<std::string_view, JsonObject> paths;
  for (const Route* const each : all_routes(is_coordinator)) {
    const Route& route = *each;
    std::string method(route.method);
    for (char& c : method) c = static_cast<char>(c | 0x20);
    paths[route.path].set_json(method, operation_text(route));
  }
  JsonObject all_paths, schemas;
  for (const auto& [path, operations] : paths) all_paths.set(path, operations);
  for (const NamedShape& each : named_shapes()) {
    std::string schema = shape_of(each.text).schema();
    schema.replace(schema.size() - 1, 1, ", " + JsonObject().set("description", each.meaning).text().substr(1));
    schemas.set_json(each.name, schema);
  }
  JsonObject schemes;
  schemes.set("key", JsonObject().set("type", "apiKey").set("in", "header").set("name", "x-api-key"));
  schemes.set(
      "token",
      JsonObject()
          .set("type", "http")
          .set("scheme", "bearer")
          .set("description",
               "Session token returned by `/auth/login`. `server` denotes administrators who belong to no tenant."));
  schemes.set("administrator", JsonObject().set("type", "apiKey").set("in", "header").set("name", "x-admin-key"));
  schemes.set("ticket", JsonObject().set("type", "apiKey").set("in", "header").set("name", ticket_header));
  return JsonObject()
      .set("openapi", "3.1.0")
      .set("info", JsonObject()
                       .set("title", "Varpulis")
                       .set("version", version)
                       .set("description",
                            "Deploy and manage Varpulis pipelines. Later "
                            "versions only extend this API, so clients must ignore unknown fields."))
      .set("paths", all_paths)
      .set("components", JsonObject().set("schemas", schemas).set("securitySchemes", schemes))
      .text();
}

std::string routes_page() {
  std::string page =
      "# HTTP API reference\n\n"
      "This page lists the routes of `varpulis server`. The [server guide](../guide/server.md) shows how to use them, "
      "and `/api/v1/openapi.json` "
      "serves the OpenAPI document. This page is generated by `varpulis manual --format routes`.\n\n"
      "Requests and responses are JSON. Send an API key in the `x-api-key` header, and the server's key in "
      "`x-admin-key`. Errors have the form "
      "`{\"error\": ..., \"code\": ...}`. In the schemas, `?` marks an optional field, `text` is a string, and "
      "`count(1000)` is an integer from 0 "
      "to 1000. In a query, a list is separated by commas. Routes under `/api/v1/cluster` are available only in a "
      "[cluster](../guide/cluster.md), except for `pipeline-groups` and `topology`.\n";
  for (const Route* const each : all_routes(true)) {
    const Route& route = *each;
    page += fmt::format("\n## {} {}\n\n{}\n\n| | |\n|---|---|\n| requires | {} |\n", route.method, route.path,
                        route.summary, needed(route));
    if (!route.query.empty()) page += fmt::format("| query | `{}` |\n", table_cell(route.query));
    if (!route.takes.empty()) page += fmt::format("| request | `{}` |\n", table_cell(route.takes));
    if (route.takes_bytes) page += "| request | application/octet-stream |\n";
    const std::string given =
        route.gives.empty() ? std::string(route.gives_type) : fmt::format("`{}`", table_cell(route.gives));
    page += fmt::format("| response | {} {} |\n", route.status, route.status == 101 ? "a WebSocket" : given);
  }
  page += "\n## Schemas\n\n| name | schema | description |\n|---|---|---|\n";
  for (const NamedShape& each : named_shapes())
    page += fmt::format("| {} | `{}` | {} |\n", each.name, table_cell(each.text), table_cell(each.meaning));
  return page;
}

}  // namespace varpulis::server
