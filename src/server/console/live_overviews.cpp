#include "server/console/live_overviews.h"

#include "server/routes/handlers.h"
#include "server/shown_source.h"

namespace varpulis::server {
namespace {

/// Clients of earlier releases know only the comment.
constexpr const char* heartbeat_message = ": nothing new\nevent: heartbeat\ndata: {}\n\n";

/// Takes the text of the first member of that name behind `from` out, and gives its place. Quotes within texts are
/// escaped, so that none can look like the name of a member.
std::size_t empty_member(std::string& json, std::string_view name, std::size_t from) {
  const std::string head = fmt::format(R"("{}": ")", name);
  const std::size_t at = json.find(head, from);
  if (at == std::string::npos) return at;
  const std::size_t begin = at + head.size();
  json.erase(begin, json.find('"', begin) - begin);
  return begin;
}

/// The same for two overviews that differ in nothing but when they were made.
std::size_t mark_without_clock(std::string json) {
  if (json.starts_with(R"({"summary")")) empty_member(json, "time", 0);
  for (std::size_t at = 0; at != std::string::npos;) at = empty_member(json, "numbers_of", at);
  return std::hash<std::string>()(json);
}

}  // namespace

struct LiveOverviews::Message {
  Message(std::string_view event, const std::string& json)
      : text(fmt::format("event: {}\ndata: {}\n\n", event, json)), mark(mark_without_clock(json)) {}
  std::string text;
  std::size_t mark;
};

void LiveOverviews::join(const CallPtr& call, std::string program) {
  const net::HttpAnswer head{.status = 200,
                             .body = ": connected\n\n",
                             .headers = call->headers + "Cache-Control: no-store\r\nX-Accel-Buffering: no\r\n",
                             .content_type = "text/event-stream"};
  call->client->begin(*call, head, [this, call] { leave(*call); });
  const MutexLock lock(mutex_);
  Audience& audience = audiences_[call->caller.tenant];
  audience.listeners[call->number] = std::make_shared<Listener>(Listener{.call = call, .program = std::move(program)});
  audience.has_newcomer = true;
  begin_if_due(call->caller.tenant, audience);
}

void LiveOverviews::leave(const Call& call) {
  const MutexLock lock(mutex_);
  audiences_[call.caller.tenant].listeners.erase(call.number);
}

void LiveOverviews::look_after() {
  const MutexLock lock(mutex_);
  std::erase_if(audiences_, [](const auto& each) { return each.second.listeners.empty() && !each.second.is_busy; });
  for (auto& [tenant, audience] : audiences_) begin_if_due(tenant, audience);
}

void LiveOverviews::begin_if_due(const std::string& tenant, Audience& audience) {
  const std::int64_t now = services_.clock.now();
  const bool is_for_all = now >= audience.due_at;
  if (audience.is_busy || (!is_for_all && !audience.has_newcomer)) return;
  if (is_for_all) audience.due_at = now + interval_ns;
  std::vector<std::shared_ptr<Listener>> due;
  for (const auto& [number, listener] : audience.listeners) {
    if (!listener->served_at || (is_for_all && now - *listener->served_at >= interval_ns)) due.push_back(listener);
  }
  audience.has_newcomer = false;
  if (due.empty()) return;
  audience.is_busy = services_.work.try_add(tenant, [this, tenant, due = std::move(due), now] {
    serve(tenant, due, now);
    const MutexLock lock(mutex_);
    audiences_[tenant].is_busy = false;
  });
}

void LiveOverviews::serve(const std::string& tenant, const std::vector<std::shared_ptr<Listener>>& listeners,
                          std::int64_t now) {
  const Message overview("overview", overview_text(services_, tenant, Page()));
  std::map<std::pair<std::string, bool>, Message> of_programs;  // by id, and whether it has secrets
  for (const std::shared_ptr<Listener>& listener : listeners) {
    bool has_sent = tell(*listener, listener->of_tenant, overview);
    const auto program = listener->program.empty() ? nullptr : services_.directory.program(listener->program);
    if (program) {
      const bool with_secrets = sees_secrets(*listener->call, program->id);
      const std::pair key(program->id, with_secrets);
      if (!of_programs.contains(key))
        of_programs.try_emplace(key, "pipeline", program_overview_text(services_, program, Page(), with_secrets));
      has_sent = tell(*listener, listener->of_program, of_programs.at(key)) || has_sent;
    }
    if (!has_sent && now - listener->sent_at >= silence_ns_max)
      has_sent = listener->call->client->send(listener->call->number, heartbeat_message);
    if (has_sent) listener->sent_at = now;
    listener->served_at = now;
  }
}

bool LiveOverviews::tell(const Listener& listener, Told& told, const Message& message) {
  // The first one without a change is sent too: by it those who work out rates learn that these are zero.
  const bool is_same = told.mark == message.mark;
  if (is_same && told.is_at_rest) return false;
  // A client that does not keep up gets a later one instead.
  if (!listener.call->client->send(listener.call->number, message.text)) return false;
  told = {.mark = message.mark, .is_at_rest = is_same};
  return true;
}

}  // namespace varpulis::server
