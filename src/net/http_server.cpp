#include "net/http_server.h"

#include <algorithm>
#include <future>
#include <vector>

#include "base/assert.h"
#include "net/http_session.h"
#include "net/listener.h"
#include "net/member_tls.h"
#include "net/rate_limit.h"
#include "net/timer.h"
#include "net/websocket_handshake.h"

namespace varpulis::net {

constexpr std::size_t turned_away_max = 64;  // connections beyond the limit that are told so, at a time
constexpr std::size_t closed_share = 64;     // one in so many connections is closed when room is needed

/// Used on the network thread.
struct HttpServer::Work final : HttpSessions {
  using HttpSessions::HttpSessions;

  std::unique_ptr<Listener> listener;
  std::optional<Timer> clock;
  bool is_ticking = false;
  std::string member_version = options.address.members ? options.address.members->version() : std::string();

  void accept(std::shared_ptr<Accepted> accepted) {
    if (options.makes_room && sessions.size() >= options.connections_max) make_room();
    const std::size_t open = sessions.size();
    if (open >= options.connections_max + turned_away_max) return;
    const std::uint64_t number = ++last;
    sessions.emplace(number, std::make_unique<HttpSession>(*this, number, std::move(accepted), open >= options.connections_max));
    if (!std::exchange(is_ticking, true)) clock->start(std::chrono::seconds(1), [this] { tick(); });
  }
  /// Closes several at a time, so that a flood of connections does not cost a look at all of them for each.
  void make_room() {
    struct Spare {
      std::uint64_t number = 0, quiet_since = 0;
      std::size_t newer = 0;  // spare connections of the same address
    };
    std::vector<Spare> spare;
    for (const auto& [number, session] : sessions) {
      if (session->is_spare()) spare.push_back({.number = number, .quiet_since = session->quiet_since()});
    }
    std::ranges::sort(spare, std::greater(), &Spare::quiet_since);
    std::unordered_map<std::string, std::size_t> of_address;
    for (Spare& each : spare) each.newer = of_address[rate_key(sessions.at(each.number)->peer())]++;
    std::ranges::sort(spare, [](const Spare& a, const Spare& b) { return std::tie(b.newer, a.quiet_since) < std::tie(a.newer, b.quiet_since); });
    spare.resize(std::min(spare.size(), options.connections_max / closed_share + 1));
    for (const Spare& each : spare) sessions.erase(each.number);
    handler.made_room(spare.size());
  }
  /// An open connection must not outlast the authority of its certificate.
  void reconnect_members() {
    const std::string version = options.address.members->version();
    if (std::exchange(member_version, version) != version)
      for_each([](HttpSession& session) { session.expire_membership(); });
  }
  void tick() {
    ++now;
    if (options.address.members) reconnect_members();
    for_each([](HttpSession& session) {
      if (session.is_overdue()) session.give_up();
    });
    is_ticking = !sessions.empty();
    if (is_ticking) clock->start(std::chrono::seconds(1), [this] { tick(); });
  }
  /// The call may end this session and others.
  void for_each(const std::function<void(HttpSession&)>& call) {
    std::vector<std::uint64_t> numbers;
    numbers.reserve(sessions.size());
    for (const auto& [number, session] : sessions) numbers.push_back(number);
    for (const std::uint64_t number : numbers) {
      if (const auto session = sessions.find(number); session != sessions.end()) call(*session->second);
    }
  }
  [[nodiscard]] HttpSession* find(std::uint64_t request) const {
    const auto found = requests.find(request);
    return found == requests.end() ? nullptr : found->second;
  }
};

HttpServer::HttpServer(std::shared_ptr<Work> work) : work_(std::move(work)) {}

HttpServer::~HttpServer() {
  VARPULIS_ASSERT(!work_->loop.is_here());
  const auto gone = std::make_shared<std::promise<void>>();
  work_->loop.post([this, gone] {
    work_.reset();
    gone->set_value();
  });
  gone->get_future().wait();
}

Result<std::unique_ptr<HttpServer>> HttpServer::open(Loop& loop, Options options, HttpHandler& handler) {
  auto work = std::make_shared<Work>(loop, std::move(options), handler);
  VARPULIS_TRY(work->listener, Listener::open(loop, work->options.address));
  return std::unique_ptr<HttpServer>(new HttpServer(std::move(work)));
}

std::uint16_t HttpServer::port() const { return work_->listener->port(); }

void HttpServer::start() {
  work_->loop.post([work = work_.get()] {
    work->clock.emplace(work->loop);
    work->listener->start([work](std::shared_ptr<Accepted> accepted) { work->accept(std::move(accepted)); });
  });
}

Result<void> HttpServer::renew_certificate() { return work_->listener->renew_certificate(); }

void HttpServer::answer(std::uint64_t number, HttpAnswer answer) {
  if (HttpSession* const session = work_->find(number)) session->answer(number, std::move(answer));
}

void HttpServer::read_on(std::uint64_t number) {
  if (HttpSession* const session = work_->find(number)) session->read_on();
}

void HttpServer::begin(std::uint64_t number, const HttpAnswer& head) {
  if (HttpSession* const session = work_->find(number)) session->begin(head);
}

void HttpServer::send(std::uint64_t number, std::string_view bytes) {
  if (HttpSession* const session = work_->find(number)) session->send(bytes);
}

void HttpServer::end(std::uint64_t number) {
  if (HttpSession* const session = work_->find(number)) session->end();
}

bool HttpServer::is_upgrade(const HttpRequest& request) { return asks_for_websocket(request); }

void HttpServer::upgrade(std::uint64_t number, std::string_view headers) {
  if (HttpSession* const session = work_->find(number)) session->upgrade(headers);
}

void HttpServer::send_messages(std::uint64_t number, std::span<const std::string> texts) {
  if (HttpSession* const session = work_->find(number)) session->send_messages(texts);
}

void HttpServer::close(std::uint64_t number, std::uint16_t code, std::string_view why) {
  if (HttpSession* const session = work_->find(number)) session->close(code, why);
}

std::size_t HttpServer::unsent(std::uint64_t number) const {
  const HttpSession* const session = work_->find(number);
  return session == nullptr ? 0 : session->unsent();
}

void HttpServer::stop_accepting() {
  work_->listener->stop();
  work_->is_stopping = true;
  work_->for_each([](HttpSession& session) { session.stop(); });
}

std::size_t HttpServer::busy() const {
  return static_cast<std::size_t>(std::ranges::count_if(work_->sessions, [](const auto& each) { return each.second->is_busy(); }));
}

}  // namespace varpulis::net
