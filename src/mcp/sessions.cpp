#include "mcp/sessions.h"

#include <nlohmann/json.hpp>

namespace varpulis::mcp {

McpSessions::McpSessions(const catalog::Catalog& catalog, Clock& clock) : catalog_(catalog), clock_(clock) {}
McpSessions::~McpSessions() = default;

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

Result<McpSessions::Writing*> McpSessions::begin(const std::string& id) {
  remove_ended();
  if (open_.size() >= sessions_max) {
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the limit of {} open sessions has been reached. Hint: close a session with the command "
                             "{{\"cmd\": \"quit\"}}, or wait for one to expire after ten idle minutes",
                             open_.size()));
  }
  auto created = std::make_unique<Writing>();
  Writing* const writing = created.get();
  writing->used = clock_.now();
  writing->session = std::make_unique<interactive::InteractiveSession>(
      catalog_, clock_, interactive::InteractiveSession::Options{.uses_files = false}, [writing](const Json& response) {
        (response["type"] == "output" ? writing->outputs : writing->responses).add(response);
      });
  writing->responses.all.clear();  // the greeting
  open_.emplace(id, std::move(created));
  return writing;
}

Result<McpSessions::Writing*> McpSessions::find(const std::string& id) {
  remove_ended();
  const auto found = open_.find(id);
  if (found == open_.end())
    return Error(ErrorCode::not_found,
                 "session not found: the id is wrong, or the session was closed or expired after "
                 "ten idle minutes. Hint: start a new one with start_interactive_session");
  found->second->used = clock_.now();
  return found->second.get();
}

void McpSessions::remove_ended() {
  const std::int64_t now = clock_.now();
  std::erase_if(
      open_, [&](const auto& each) { return each.second->session->has_ended() || now - each.second->used > idle_max; });
}

}  // namespace varpulis::mcp
