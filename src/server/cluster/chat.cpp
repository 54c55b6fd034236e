#include "server/cluster/chat.h"

#include <nlohmann/json.hpp>

#include "server/cluster/json_members.h"

namespace varpulis::server {
namespace {

constexpr std::size_t tool_rounds_max = 10, answer_tokens_max = 4096;
constexpr std::string_view chat_instructions =
    "You help the operator of a Varpulis cluster, which runs pipelines for complex event processing written in VPL. "
    "Look facts up with "
    "the tools, and check VPL with validate_vpl before you show it. You cannot change anything.";

struct ToolCall {
  std::string id, name;
  Json input;
};
struct ModelTurn {
  Json message;  // as it goes back to the model
  std::string text;
  std::vector<ToolCall> calls;
};

/// What differs between the two protocols.
struct Dialect {
  bool is_anthropic = false;

  [[nodiscard]] Json description(const ChatTool& tool) const {
    Json schema{{"type", "object"}, {"properties", Json::object()}};
    if (!tool.parameter.empty()) {
      schema["properties"][std::string(tool.parameter)] = {{"type", "string"}};
      schema["required"] = Json::array({tool.parameter});
    }
    const Json described{
        {"name", tool.name}, {"description", tool.description}, {is_anthropic ? "input_schema" : "parameters", schema}};
    return is_anthropic ? described : Json{{"type", "function"}, {"function", described}};
  }

  [[nodiscard]] cluster::HttpPool::Request request(const ChatSettings& settings, Json messages,
                                                   std::span<const ChatTool> tools) const {
    Json body{{"model", settings.model}, {"tools", Json::array()}};
    for (const ChatTool& tool : tools) body["tools"].push_back(description(tool));
    std::string headers = "Content-Type: application/json\r\n";
    if (is_anthropic) {
      body["system"] = chat_instructions;
      body["max_tokens"] = answer_tokens_max;
      headers += "anthropic-version: 2023-06-01\r\n";
    } else {
      messages.insert(messages.begin(), Json{{"role", "system"}, {"content", chat_instructions}});
    }
    if (!settings.key.empty())
      headers +=
          fmt::format("{}{}\r\n", is_anthropic ? "x-api-key: " : "Authorization: Bearer ", settings.key.reveal());
    body["messages"] = std::move(messages);
    const std::string url = settings.endpoint.substr(0, settings.endpoint.find_last_not_of('/') + 1);
    return {.url = url,
            .path = is_anthropic ? "/messages" : "/chat/completions",
            .headers = headers,
            .body = json_text(body),
            .timeout = std::chrono::minutes(2)};
  }

  /// Without a message where the answer has none.
  [[nodiscard]] ModelTurn turn_in(const Json& answer) const {
    ModelTurn turn;
    if (is_anthropic) {
      const Json blocks = list_member(answer, "content");
      if (!blocks.empty()) turn.message = {{"role", "assistant"}, {"content", blocks}};
      for (const Json& block : blocks) {
        turn.text += text_member(block, "text");
        if (text_member(block, "type") == "tool_use")
          turn.calls.push_back(
              {.id = text_member(block, "id"), .name = text_member(block, "name"), .input = member(block, "input")});
      }
      return turn;
    }
    const Json choices = list_member(answer, "choices");
    if (!choices.empty()) turn.message = member(choices.front(), "message");
    turn.text = text_member(turn.message, "content");
    for (const Json& call : list_member(turn.message, "tool_calls")) {
      const Json function = member(call, "function");
      turn.calls.push_back({.id = text_member(call, "id"),
                            .name = text_member(function, "name"),
                            .input = json_in(text_member(function, "arguments"))});
    }
    return turn;
  }

  [[nodiscard]] Json result(const ToolCall& call, const std::string& output) const {
    if (!is_anthropic) return {{"role", "tool"}, {"tool_call_id", call.id}, {"content", output}};
    return {{"role", "user"},
            {"content", Json::array({{{"type", "tool_result"}, {"tool_use_id", call.id}, {"content", output}}})}};
  }
};

}  // namespace

ChatSettings Chat::settings() const {
  const MutexLock lock(mutex_);
  return settings_;
}

void Chat::change(ChatSettings settings) {
  const MutexLock lock(mutex_);
  if (settings.key.empty() && settings.endpoint == settings_.endpoint) settings.key = settings_.key;
  settings_ = std::move(settings);
}

Result<Json> Chat::answer(Json messages, std::span<const ChatTool> tools) {
  const ChatSettings own = settings();
  if (own.endpoint.empty())
    return Error(ErrorCode::unavailable,
                 "no language model is configured. Hint: start the coordinator with --llm-endpoint");
  const Dialect dialect{.is_anthropic = own.provider == "anthropic"};
  Json used = Json::array();
  for (std::size_t round = 0; round <= tool_rounds_max; ++round) {
    VARPULIS_TRY(const auto reply, pool_.send_and_wait(scheduler_, dialect.request(own, messages, tools)));
    ModelTurn turn = dialect.turn_in(json_in(reply.body));
    if (reply.status / 100 != 2 || turn.message.is_null())
      return Error(
          ErrorCode::io,
          fmt::format(
              "the request to the language model failed (status {}): {}. Hint: check --llm-endpoint, --llm-model "
              "and --llm-api-key",
              reply.status, text_member(member(json_in(reply.body), "error"), "message")));
    if (turn.calls.empty())
      return Json{{"message", {{"role", "assistant"}, {"content", turn.text}}}, {"tool_calls_executed", used}};
    messages.push_back(std::move(turn.message));
    for (const ToolCall& call : turn.calls) {
      const auto tool = std::ranges::find(tools, call.name, &ChatTool::name);
      const std::string output = tool == tools.end() ? R"({"error": "there is no such tool"})"
                                                     : tool->use(text_member(call.input, tool->parameter));
      used.push_back({{"tool_name", call.name}, {"input", call.input}, {"output", json_in(output)}});
      messages.push_back(dialect.result(call, output));
    }
  }
  return Error(
      ErrorCode::io,
      fmt::format(
          "the language model did not finish within {} rounds of tool calls. Hint: ask a more specific question",
          tool_rounds_max));
}

}  // namespace varpulis::server
