#include "cluster/transport/nats_client.h"

#include <charconv>

#include "base/json_text.h"
#include "net/http_client.h"

namespace varpulis::cluster {
namespace {

constexpr std::chrono::milliseconds nats_tick{100};
constexpr auto patience_ticks = static_cast<std::uint64_t>(NatsClient::patience / nats_tick);
// A server that pauses for 3 s is silent for at most 3.5 s, and keeps its connections.
constexpr std::uint64_t nats_ping_ticks = 5, nats_silence_ticks = 45;
constexpr std::uint64_t nats_connect_ticks = 10, nats_backlog_ticks = 100;
/// Of older ones two competing appends may both succeed.
constexpr std::pair<unsigned, unsigned> oldest_server{2, 11};

}  // namespace

Result<NatsServer> NatsServer::of(std::string_view url) {
  const bool is_secure = url.starts_with("tls://");
  const Error wrong(ErrorCode::invalid_argument,
                    "invalid NATS URL: expected nats://HOST:PORT or tls://HOST:PORT. Hint: percent-encode special "
                    "characters in a password");
  if (!is_secure && !url.starts_with("nats://")) return wrong;
  const std::string_view rest = url.substr(url.find("//") + 2);
  const bool has_host = !rest.starts_with(':');
  // Otherwise the start of a password with one of these characters would be logged as the address.
  if (rest.find('@', rest.find_first_of("/?#")) != std::string_view::npos) return wrong;
  Result<net::HttpUrl> parts = net::HttpUrl::parse(fmt::format("http://{}{}", has_host ? "" : "none", rest));
  if (!parts) return wrong;
  NatsServer server{.address = parts->server, .password = std::move(parts->password)};
  if (server.password.empty()) server.password = Secret(std::move(parts->user));
  else server.user = parts->user;
  if (!has_host) server.address.host.clear();
  if (parts->host.ends_with(']') || parts->host.find(':') == std::string::npos) server.address.port = 4222;
  if (is_secure) server.address.tls.emplace();
  return server;
}

NatsClient::NatsClient(net::Loop& loop, std::vector<NatsServer> servers, std::string inbox)
    : loop_(loop), servers_(std::move(servers)), inbox_("_INBOX." + std::move(inbox) + "."), timer_(loop) {
  tick();
}

NatsClient::~NatsClient() {
  health_->is_connected = false;
  cause_ = "this node is shutting down";
  fail_requests(true);
}

void NatsClient::connect() {
  // After set_servers(), the next one may be the one that has just failed.
  if (servers_[attempts_ % servers_.size()].address.text() == server_.address.text()) ++attempts_;
  // The server speaks first, in the clear.
  server_ = servers_[attempts_++ % servers_.size()];
  net::Address address = server_.address;
  address.tls.reset();
  heard_at_ = connected_at_ = ticks_;
  doubted_since_ = 0;
  is_securing_ = has_info_ = false;
  connection_ = std::make_unique<net::Connection>(loop_, std::move(address), static_cast<Events&>(*this));
}

void NatsClient::lose(const std::string& cause) {
  cause_ = cause;
  connection_.reset();
  zeroize(out_);
  is_mid_message_ = false;
  failed_attempts_ = health_->is_connected.exchange(false) ? 0 : failed_attempts_ + 1;
  for (auto& [number, request] : requests_) {
    if (request.unsent.empty()) request.ends_at = ticks_;
  }
}

std::uint64_t NatsClient::silence_ticks_max() const {
  if (health_->is_connected) return nats_silence_ticks;
  if (servers_.size() == 1) return 3 * patience_ticks;
  // If no server was quick enough, the network or the resolver may just be slow.
  return has_info_ || failed_attempts_ >= servers_.size() ? patience_ticks : nats_connect_ticks;
}

void NatsClient::tick() {
  timer_.start(nats_tick, [this] { tick(); });
  ++ticks_;
  if (connection_ && ticks_ - heard_at_ > silence_ticks_max())
    lose(fmt::format("{} is not responding", server_.address.text()));
  if (connection_ && doubted_since_ != 0 && doubted_at_ - doubted_since_ >= patience_ticks && servers_.size() > 1)
    lose(fmt::format("{} cannot reach JetStream", server_.address.text()));
  if (!connection_) connect();
  else if (health_->is_connected && ticks_ - heard_at_ == nats_ping_ticks) say("PING\r\n");
  fail_requests(false);
}

void NatsClient::note_answer(bool is_useful) {
  // What fails right after a change of the server was asked of the one before.
  if (is_useful || ticks_ - connected_at_ < 2) {
    doubted_since_ = 0;
    return;
  }
  if (doubted_since_ == 0) doubted_since_ = ticks_;
  doubted_at_ = ticks_;
}

void NatsClient::set_servers(std::vector<NatsServer> servers) {
  if (!servers.empty()) servers_ = std::move(servers);
}

void NatsClient::fail_requests(bool all) {
  // On a slow link a reply may be queued behind the message that is arriving. A retry would lengthen that queue.
  const std::uint64_t grace = is_mid_message_ && ticks_ - heard_at_ <= nats_ping_ticks ? nats_backlog_ticks : 0;
  std::vector<Hear> failed;
  std::erase_if(requests_, [&](auto& each) {
    const bool is_over = all || each.second.ends_at + grace <= ticks_;
    if (is_over) failed.push_back(each.second.hear);
    return is_over;
  });
  const Error error(ErrorCode::unavailable, health_->is_connected ? "JetStream is not responding" : "NATS: " + cause_);
  for (const Hear& hear : failed) hear(error);
}

void NatsClient::say(std::string_view text) {
  out_ += text;
  connection_->wake();
}

void NatsClient::request(std::string_view subject, std::string_view headers, std::string_view body, Hear hear) {
  const std::uint64_t number = ++requests_made_;
  const std::string head = fmt::format("NATS/1.0\r\n{}\r\n", headers);
  // In the system's account JetStream takes a request with an empty head for a malformed one.
  std::string text = headers.empty() ? fmt::format("PUB {} {}{} {}\r\n", subject, inbox_, number, body.size())
                                     : fmt::format("HPUB {} {}{} {} {}\r\n{}", subject, inbox_, number, head.size(),
                                                   head.size() + body.size(), head);
  text.reserve(text.size() + body.size() + 2);  // or the line end would copy the body again
  text.append(body).append("\r\n");
  Request& request = requests_[number] = {.unsent = {}, .hear = std::move(hear), .ends_at = ticks_ + patience_ticks};
  if (health_->is_connected) say(text);
  else request.unsent = std::move(text);
}

Result<void> NatsClient::publish(std::string_view subject, std::string_view body) {
  constexpr std::size_t unsent_bytes_max = std::size_t{32} << 20U;
  if (!health_->is_connected) return Error(ErrorCode::unavailable, "NATS: " + cause_);
  if (body.size() > health_->payload_bytes_max) {
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("a message of {} bytes is too large for NATS. Hint: set its max_payload to 1 MB or more",
                             body.size()));
  }
  if (out_.size() > unsent_bytes_max)
    return Error(ErrorCode::unavailable,
                 "the connection to NATS is congested. Hint: check the network between this node and the NATS servers, "
                 "and `varpulis cluster status`");
  say(fmt::format("PUB {} {}\r\n{}\r\n", subject, body.size(), body));
  return {};
}

std::uint64_t NatsClient::subscribe(std::string subject, std::function<void(std::string_view)> receive) {
  const std::uint64_t id = ++last_subscription_;
  if (health_->is_connected) say(fmt::format("SUB {} {}\r\n", subject, id));
  subscriptions_[id] = {.subject = std::move(subject), .receive = std::move(receive)};
  return id;
}

void NatsClient::unsubscribe(std::uint64_t id) {
  subscriptions_.erase(id);
  if (health_->is_connected) say(fmt::format("UNSUB {}\r\n", id));
}

void NatsClient::opened() {
  if (is_securing_) sign_in();
}

void NatsClient::sign_in() {
  out_ += R"(CONNECT {"verbose":false,"headers":true,"no_responders":true,"protocol":1,"name":"varpulis")";
  const auto add = [this](std::string_view key, std::string_view value) {
    if (value.empty()) return;
    out_ += fmt::format(R"(,"{}":)", key);
    append_json_text(out_, value, {.replaces_malformed = true});
  };
  add("user", server_.user);
  add(server_.user.empty() ? "auth_token" : "pass", server_.password.reveal());
  say(fmt::format("}}\r\nSUB {}* 1\r\nPING\r\n", inbox_));
}

bool NatsClient::take_info(std::string_view json) {
  // Later ones tell of other servers.
  if (std::exchange(has_info_, true)) return true;
  const net::NatsInfo info = net::parse_nats_info(json);
  if (info.major_minor < oldest_server) {
    lose(fmt::format("{} runs NATS {}, which does not support journal fencing. Hint: upgrade to NATS 2.11 or later",
                     server_.address.text(), info.version));
    return false;
  }
  if (info.payload_bytes_max) health_->payload_bytes_max = *info.payload_bytes_max;
  if (!server_.address.tls && info.requires_tls) server_.address.tls.emplace();
  if (!server_.address.tls) return sign_in(), connection_ != nullptr;
  is_securing_ = true;
  connection_->secure(*server_.address.tls, server_.certified_as);
  return false;
}

bool NatsClient::take_frame(const net::NatsFrame& frame) {
  using Kind = net::NatsFrame::Kind;
  // INFO starts TLS and the login. Accepting these before it would let the peer skip both.
  const bool is_early = !has_info_ && (frame.kind == Kind::pong || frame.kind == Kind::message);
  if (frame.kind == Kind::invalid || is_early) {
    lose(fmt::format("{} sent an invalid NATS response. Hint: check that the address and port belong to a NATS server",
                     server_.address.text()));
    return false;
  }
  if (frame.kind == Kind::info) return take_info(frame.text);
  if (frame.kind == Kind::message) take_message(frame);
  if (frame.kind == Kind::ping) say("PONG\r\n");
  if (frame.kind == Kind::error) lose(fmt::format("{} returned the error{}", server_.address.text(), frame.text));
  if (frame.kind == Kind::pong && !health_->is_connected.exchange(true)) {
    for (const auto& [id, each] : subscriptions_) out_ += fmt::format("SUB {} {}\r\n", each.subject, id);
    for (auto& [number, request] : requests_) out_ += std::exchange(request.unsent, {});
    say({});
  }
  return connection_ != nullptr;
}

void NatsClient::take_message(const net::NatsFrame& frame) {
  const std::string_view subject = frame.text;
  if (!subject.starts_with(inbox_)) {
    const auto subscription = subscriptions_.find(frame.subscription);
    if (subscription != subscriptions_.end()) subscription->second.receive(frame.message.body);
    return;
  }
  std::uint64_t number = 0;
  std::from_chars(subject.data() + inbox_.size(), subject.data() + subject.size(), number);
  const auto found = requests_.find(number);
  if (found == requests_.end()) return;
  found->second.ends_at = ticks_ + patience_ticks;
  if (found->second.hear(frame.message)) requests_.erase(found);
}

std::size_t NatsClient::received(std::string_view bytes) {
  heard_at_ = ticks_;
  for (std::size_t used = 0;;) {
    const net::NatsFrame frame = net::parse_nats_frame(bytes.substr(used));
    is_mid_message_ = frame.kind == net::NatsFrame::Kind::partial_message;
    if (is_mid_message_ || frame.kind == net::NatsFrame::Kind::partial_line) return used;
    if (!take_frame(frame)) return bytes.size();
    used += frame.size;
  }
}

}  // namespace varpulis::cluster
