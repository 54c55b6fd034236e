#include <nlohmann/json.hpp>

#include "data/json_tree.h"
#include "mcp/tool.h"

#include <algorithm>

namespace varpulis::mcp {
namespace {

using Json = McpTool::Json;

bool is_of_type(const Json& value, std::string_view type) {
  if (type == "integer") return value.is_number_integer();
  return type == "object" ? value.is_object() : value.is_string();
}

}  // namespace

Json describe(const McpTool& tool, bool uses_files) {
  Json properties = Json::object(), needed = Json::array();
  for (const McpArgument& each : tool.arguments) {
    if (each.is_file && !uses_files) continue;
    properties[std::string(each.name)] = {{"type", each.type}, {"description", each.summary}};
    if (each.is_needed) needed.push_back(each.name);
  }
  Json schema = {{"type", "object"}, {"properties", std::move(properties)}, {"additionalProperties", false}};
  if (!needed.empty()) schema["required"] = std::move(needed);
  return {{"name", tool.name},
          {"title", tool.title},
          {"description", tool.summary},
          {"inputSchema", std::move(schema)},
          {"annotations", {{"title", tool.title}, {"readOnlyHint", !tool.changes}, {"destructiveHint", tool.replaces}, {"openWorldHint", false}}}};
}

Result<Json> checked_arguments(const McpTool& tool, const Json& given, bool uses_files) {
  if (!given.is_object() && !given.is_null())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("{}: `arguments` must be an object, got {}", tool.name, given.type_name()));
  const auto wrong = [&](std::string_view name, std::string_view what) { return Error(ErrorCode::invalid_argument, fmt::format("{}: `{}` {}", tool.name, name, what)); };
  Json arguments = Json::object();
  for (const auto& [name, value] : given.items()) {
    const auto known = std::ranges::find(tool.arguments, name, &McpArgument::name);
    if (known == tool.arguments.end()) {
      std::vector<std::string_view> names;
      for (const McpArgument& each : tool.arguments) names.push_back(each.name);
      return wrong(name, names.empty() ? std::string("is an unknown argument. Hint: call this tool without arguments")
                                       : fmt::format("is an unknown argument. Hint: valid arguments are {}",
                                                     fmt::join(names, ", ")));
    }
    if (known->is_file && !uses_files)
      return wrong(name, "refers to a file, but file access is disabled. Hint: send the file's content inline");
    if (value.is_null()) continue;
    Json taken = value;
    // Some assistants write objects as texts.
    if (known->type == "object" && value.is_string())
      taken = data::ordered_json_tree(value.get_ref<const std::string&>());
    if (!is_of_type(taken, known->type))
      return wrong(name, fmt::format("must be of type {}, got {}", known->type, value.type_name()));
    arguments[name] = std::move(taken);
  }
  for (const McpArgument& each : tool.arguments) {
    if (each.is_needed && !arguments.contains(std::string(each.name)))
      return wrong(each.name, "is required but missing");
  }
  return arguments;
}

std::string text_argument(const Json& arguments, const char* name) {
  const auto found = arguments.find(name);
  return found != arguments.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::vector<const McpTool*> mcp_tools() {
  std::vector<const McpTool*> all;
  for (const std::vector<McpTool>* const some : {&mcp_program_tools(), &mcp_session_tools(), &mcp_server_tools()}) {
    for (const McpTool& each : *some) all.push_back(&each);
  }
  return all;
}

}  // namespace varpulis::mcp
