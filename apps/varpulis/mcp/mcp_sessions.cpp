#include "apps/varpulis/mcp/mcp_sessions.h"

#include "apps/varpulis/cli/random_text.h"

namespace varpulis::app {

void McpSessions::Kept::add(const Json& response) {
  all.push_back(response);
  if (all.size() <= kept_max) return;
  all.pop_front();
  ++dropped;
}

McpSessions::Json McpSessions::Kept::take(std::size_t count) {
  Json list = Json::array();
  for (; count > 0 && !all.empty(); --count) {
    list.push_back(std::move(all.front()));
    all.pop_front();
  }
  return list;
}

Result<std::pair<std::string, McpSessions::Writing*>> McpSessions::begin() {
  remove_ended();
  if (open_.size() >= sessions_max) {
    return Error(ErrorCode::limit_exceeded, fmt::format("{} sessions are open, which is the limit: end one with the command {{\"cmd\": \"quit\"}}, or wait until one was idle for ten minutes", open_.size()));
  }
  auto created = std::make_unique<Writing>();
  Writing* const writing = created.get();
  writing->used = clock_.now();
  writing->session = std::make_unique<InteractiveSession>(session_, clock_, InteractiveSession::Options{.uses_files = false}, [writing](const Json& response) {
    (response["type"] == "output" ? writing->outputs : writing->responses).add(response);
  });
  writing->responses.all.clear();  // the greeting
  std::string id = random_text();
  open_.emplace(id, std::move(created));
  return std::pair(std::move(id), writing);
}

Result<McpSessions::Writing*> McpSessions::find(const std::string& id) {
  remove_ended();
  const auto found = open_.find(id);
  if (found == open_.end()) return Error(ErrorCode::not_found, "there is no such session: it was ended, or idle for ten minutes; start_interactive_session begins another one");
  found->second->used = clock_.now();
  return found->second.get();
}

void McpSessions::remove_ended() {
  const std::int64_t now = clock_.now();
  std::erase_if(open_, [&](const auto& each) { return each.second->session->has_ended() || now - each.second->used > idle_max; });
}

}  // namespace varpulis::app
