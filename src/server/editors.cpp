#include "server/editors.h"

#include <deque>

#include <nlohmann/json.hpp>

#include "lsp/language_server.h"
#include "server/body.h"
#include "server/trials.h"

namespace varpulis::server {
namespace {

constexpr std::uint16_t socket_has_ended = 1000, socket_breaks_rules = 1008;  // RFC 6455

/// An editor learns here what a deployment would refuse.
Result<std::string> refuse_import(const std::string& /*path*/) {
  return Error(ErrorCode::permission_denied,
               "imports are not supported in deployed programs. Hint: copy the imported code into the program");
}

}  // namespace

/// Its messages come on the network thread, and are taken in their order by one piece of work at a time.
class Editors::Editor final : public std::enable_shared_from_this<Editor> {
 public:
  Editor(Editors& all, CallPtr call, std::string owner, std::string files)
      : all_(all),
        call_(std::move(call)),
        owner_(std::move(owner)),
        server_({.catalog = all.catalog_,
                 .read_file = &refuse_import,
                 .outside = outside_of_trial(std::move(files)),
                 .documents_max = documents_max,
                 .document_bytes_max = document_bytes_max},
                all.version_, [this](const lsp::Json& message) { say(message); }) {}

  void hear(std::string_view message) {
    const MutexLock lock(mutex_);
    if (has_ended_) return;
    if (waiting_.size() >= waiting_max || waiting_bytes_ + message.size() > waiting_bytes_max)
      return end(socket_breaks_rules, "too many pending messages; wait for responses before sending more");
    waiting_.emplace_back(message);
    waiting_bytes_ += message.size();
    if (!std::exchange(has_turn_, true)) queue_up();
  }

  void leave() {
    has_ended_ = true;
    all_.leave_place(owner_);
  }

 private:
  void queue_up() {
    all_.work_.add(owner_, [own = shared_from_this()] { own->work(); });
  }

  /// One message, so that other tenants have their turn after it.
  void work() {
    std::string message;
    {
      const MutexLock lock(mutex_);
      if (has_ended_) return;
      message = std::move(waiting_.front());
      waiting_.pop_front();
      waiting_bytes_ -= message.size();
    }
    if (is_too_deep(message)) return end(socket_breaks_rules, "the JSON of a message is nested too deeply");
    server_.take(message);
    if (server_.ended()) return end(socket_has_ended, "exit");
    if (!is_awaited()) server_.tell_findings();
    const MutexLock lock(mutex_);
    has_turn_ = !waiting_.empty();
    if (has_turn_) queue_up();
  }

  [[nodiscard]] bool is_awaited() {
    const MutexLock lock(mutex_);
    return !waiting_.empty();
  }

  void say(const lsp::Json& message) {
    if (has_ended_) return;
    if (!call_->client->send(call_->number, message.dump(-1, ' ', false, lsp::Json::error_handler_t::replace)))
      end(socket_breaks_rules, "the editor is not reading its responses");
  }

  void end(std::uint16_t code, std::string_view why) {
    if (!has_ended_.exchange(true)) call_->client->end(call_->number, code, why);
  }

  Editors& all_;
  const CallPtr call_;
  const std::string owner_;
  lsp::LanguageServer server_;  // of the work that has the turn
  std::atomic<bool> has_ended_ = false;
  Mutex mutex_;
  std::deque<std::string> waiting_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t waiting_bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  bool has_turn_ VARPULIS_GUARDED_BY(mutex_) = false;
};

bool Editors::take_place(const std::string& owner) {
  const MutexLock lock(mutex_);
  std::size_t& open = connections_[owner];
  if (open >= connections_max) return false;
  ++open;
  return true;
}

void Editors::leave_place(const std::string& owner) {
  const MutexLock lock(mutex_);
  if (--connections_[owner] == 0) connections_.erase(owner);
}

void Editors::open(const CallPtr& call, std::string files) {
  std::string owner(tenancy::family_of(call->caller.tenant));
  if (!take_place(owner)) {
    return call->refuse(
        429, "rate_limited",
        fmt::format("the tenant has reached its limit of {} open editors. Hint: close one", connections_max),
        "Retry-After: 5\r\n");
  }
  const auto editor = std::make_shared<Editor>(*this, call, std::move(owner), std::move(files));
  call->client->open_socket(
      *call, call->protocol.empty() ? std::string() : fmt::format("Sec-WebSocket-Protocol: {}\r\n", call->protocol),
      [editor](std::string_view message) { editor->hear(message); }, [editor] { editor->leave(); });
}

}  // namespace varpulis::server
