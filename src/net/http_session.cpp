#include "net/http_session.h"

#include "net/http_head.h"
#include "net/http_request_reader.h"
#include "net/member_tls.h"
#include "net/websocket_handshake.h"

namespace varpulis::net {
namespace {

constexpr std::uint64_t passed_over_max = 64 * 1024;  // of the body of a refused request; where more follows the connection ends
constexpr std::size_t unsent_max = 256 * 1024;        // beyond it, no more requests are read
constexpr std::chrono::seconds opening_limit{10}, leaving_limit{2}, farewell_limit{10};
constexpr std::size_t pipelined_max = 64;  // requests that wait for their answers
constexpr std::uint64_t never = UINT64_MAX;

}  // namespace

HttpSessions::HttpSessions(Loop& network, HttpServer::Options given, HttpHandler& handler_of_all)
    : loop(network), options(std::move(given)), handler(handler_of_all) {}

HttpSessions::~HttpSessions() = default;

void HttpSessions::go_on_later(std::uint64_t session) {
  loop.post([weak = weak_from_this(), session] {
    const std::shared_ptr<HttpSessions> all = weak.lock();
    if (!all) return;
    if (const auto found = all->sessions.find(session); found != all->sessions.end()) found->second->go_on();
  });
}

HttpSession::HttpSession(HttpSessions& all, std::uint64_t number, std::shared_ptr<Accepted> accepted, bool is_one_too_many)
    : all_(all),
      number_(number),
      is_one_too_many_(is_one_too_many),
      ends_at_(in(opening_limit)),
      quiet_since_(number),
      connection_(all.loop, std::move(accepted), *this) {}

void HttpSession::opened() {
  certificate_ = connection_.certificate_name();
  is_member_ = connection_.serves_as_member() && !certificate_.empty();
  if (is_one_too_many_)
    return refuse(
        http_refusal(503, "too many connections. Hint: close idle connections, or retry later", "Retry-After: 1\r\n"));
  ends_at_ = in(all_.options.idle_limit);
}

void HttpSession::closed(const std::string& /*cause*/) { vanish(); }

/// The end of the session, and perhaps news for the handler.
void HttpSession::vanish() {
  HttpSessions& all = all_;
  std::vector<std::uint64_t> open;
  answers_.for_each_open([&open](std::uint64_t request) { open.push_back(request); });
  if (request_ != 0) open.push_back(request_);
  for (const std::uint64_t request : open) all.requests.erase(request);
  all.sessions.erase(number_);
  for (const std::uint64_t request : open) all.handler.gone(request);
}

void HttpSession::fill(std::string& out) {
  const std::size_t before = outgoing_.size();
  outgoing_.give(out);
  if (before == 0) return;
  if (state_ == State::idle || state_ == State::leaving) ends_at_ = in(all_.options.idle_limit);
  if (state_ == State::talking) {
    websocket_->was_taken();
    if (websocket_->is_closing()) ends_at_ = in(farewell_limit);
  }
  if (outgoing_.size() == 0 && (is_paused_ || state_ >= State::streaming)) all_.go_on_later(number_);
}

void HttpSession::go_on() {
  if (outgoing_.size() > 0) return;
  if (state_ == State::leaving && answers_.empty())
    return connection_.finish(leaving_limit, [&all = all_, number = number_] { all.sessions.erase(number); });
  HttpSessions& all = all_;
  const std::uint64_t number = number_;
  if (state_ >= State::streaming && request_ != 0) all.handler.drained(request_);
  if (all.sessions.contains(number)) resume();
}

/// Last in all that calls it: what waited may be the end of the session.
void HttpSession::resume() {
  if (!is_paused_ || !takes_input()) return;
  is_paused_ = false;
  connection_.set_reading(true);
}

bool HttpSession::takes_input() const {
  if (outgoing_.size() > unsent_max) return false;
  if (state_ == State::idle) return answers_.empty();
  if (state_ == State::answering) return reads_on_ && answers_.size() + 1 < pipelined_max;
  return state_ == State::reading || state_ == State::talking;
}

/// Whether the request that begins so has the method and the path of the one that is being answered.
bool HttpSession::may_follow(std::string_view bytes) const {
  const HttpRequest before = reader_->request();
  for (const std::string_view word : {before.method, before.path}) {
    if (!bytes.starts_with(word) || !bytes.substr(word.size()).starts_with(' ')) return false;
    bytes.remove_prefix(word.size() + 1);
  }
  return true;
}

std::size_t HttpSession::received(std::string_view bytes) {
  std::size_t used = 0;
  while (used < bytes.size() && takes_input()) {
    if (state_ == State::answering) {
      if (!may_follow(bytes.substr(used))) break;
      answers_.keep_place(std::exchange(request_, 0));
      seat_.reset();  // the connection counts once
      begin_request();
    }
    const std::size_t more = state_ == State::talking ? talk(bytes.substr(used)) : read(bytes.substr(used));
    if (more == 0) return used;
    used += more;
  }
  if (state_ == State::leaving) return bytes.size();
  if (used < bytes.size()) {
    is_paused_ = true;
    connection_.set_reading(false);
  }
  return used;
}

void HttpSession::begin_request() {
  state_ = State::reading;
  ends_at_ = in(all_.options.request_limit);
  reader_ = std::make_shared<HttpRequestReader>(all_.options.body_bytes_max);
  is_checked_ = reads_on_ = false;
}

std::size_t HttpSession::read(std::string_view bytes) {
  if (state_ == State::idle) begin_request();
  const std::shared_ptr<HttpRequestReader> reader = reader_;  // an answer is the end of it, while the handler still looks at the request
  std::optional<HttpAnswer> wrong;
  const std::size_t used = reader->read(bytes, wrong);
  if (wrong) {
    refuse(*std::move(wrong));
    return bytes.size();
  }
  if (!reader->has_headers()) return used;
  if (!std::exchange(is_checked_, true) && !check(*reader)) return bytes.size();
  if (!refusal_ && reader->has_more_than(body_bytes_max_)) {
    refuse(http_refusal(413, body_limit_text(body_bytes_max_)));
    return bytes.size();
  }
  if (!reader->is_complete()) return used;
  if (refusal_) {
    give(*refusal_, !reader->keeps_connection());
    return used;
  }
  state_ = State::answering;
  ends_at_ = never;
  request_ = ++all_.last;
  all_.requests.emplace(request_, this);
  HttpRequest whole = request(*reader);
  whole.body = reader->take_body();
  whole.seat = &seat_;
  all_.handler.handle(request_, std::move(whole));
  return used;
}

/// False: the connection ends, since the request is refused and its body not worth waiting for.
bool HttpSession::check(HttpRequestReader& reader) {
  HttpRequest head = request(reader);
  head.seat = &seat_;
  is_head_ = head.method == "HEAD";
  refusal_ = all_.handler.check(head);
  if (!refusal_ && asks_for_websocket(head)) {
    refusal_ = reader.is_old() ? http_refusal(400, "cannot open a WebSocket over HTTP/1.0. Hint: use HTTP/1.1")
                               : refuse_handshake(head);
    if (refusal_) all_.handler.refusing(&head, head.peer, *refusal_);
  }
  body_bytes_max_ = refusal_ ? SIZE_MAX : all_.handler.body_bytes_max(head);
  if (reader.is_complete()) return true;
  if (!refusal_) {
    if (reader.expects_continue() && !reader.has_more_than(body_bytes_max_)) {
      answers_.add("HTTP/1.1 100 Continue\r\n\r\n");
      connection_.wake();
    }
    return true;
  }
  if (!reader.expects_continue() && !reader.may_exceed(passed_over_max)) return true;
  give(*refusal_, true);
  return false;
}

HttpRequest HttpSession::request(const HttpRequestReader& reader) const {
  HttpRequest request = reader.request();
  request.peer = connection_.host();
  request.is_secure = connection_.is_secure();
  request.certificate = certificate_;
  if (const Address& own = all_.options.address; own.members) {
    request.is_outsider = !is_member_ && own.members->mode() == MemberTls::Mode::require;
    request.lacks_certificate = !is_member_ && connection_.serves_as_member() && own.tls && !own.tls->ca_file.empty();
    request.lacks_tls = !request.is_secure && own.members->rejects_http();
  }
  return request;
}

void HttpSession::answer(std::uint64_t request, HttpAnswer answer) {
  if (request != request_) answer_earlier(request, answer);
  else if (state_ == State::answering) give(std::move(answer), !reader_->keeps_connection());
  else return;
  resume();
}

/// It cannot end the connection: the requests behind it were taken, and have their answers to get.
void HttpSession::answer_earlier(std::uint64_t request, const HttpAnswer& answer) {
  std::string bytes = head_of(answer, {.length = answer.body.size()});
  if (has_body(answer.status)) bytes += answer.body;
  answers_.fill_place(request, std::move(bytes));
  all_.requests.erase(request);
  connection_.wake();
}

void HttpSession::read_on() {
  reads_on_ =
      state_ == State::answering && reader_->keeps_connection() && !reader_->is_old() && !is_head_ && !all_.is_stopping;
}

void HttpSession::begin(const HttpAnswer& head) {
  if (state_ != State::answering) return;
  state_ = State::streaming;
  is_chunked_ = !reader_->is_old();
  is_last_ = !is_chunked_ || !reader_->keeps_connection() || all_.is_stopping;
  is_head_ = is_head_ || !has_body(head.status);
  outgoing_.add(head_of(head, {.is_last = is_last_, .is_old = !is_chunked_}));
  send(head.body);
  connection_.wake();
}

void HttpSession::send(std::string_view bytes) {
  if (state_ != State::streaming || is_head_ || bytes.empty()) return;
  if (is_chunked_) outgoing_.add(fmt::format("{:x}\r\n", bytes.size()));
  outgoing_.add(bytes);
  if (is_chunked_) outgoing_.add("\r\n");
  connection_.wake();
}

void HttpSession::end() {
  if (state_ != State::streaming) return;
  if (is_chunked_ && !is_head_) outgoing_.add("0\r\n\r\n");
  finish_request(is_last_);
  resume();
}

void HttpSession::upgrade(std::string_view headers) {
  if (state_ != State::answering) return;
  const HttpRequest asked = request(*reader_);
  if (!asks_for_websocket(asked))
    return answer(request_,
                  http_refusal(426, "this endpoint requires a WebSocket upgrade. Hint: connect with a WebSocket client",
                               "Upgrade: websocket\r\n"));
  outgoing_.add(fmt::format("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: {}\r\n{}\r\n",
                            websocket_accept(asked.headers["Sec-WebSocket-Key"]), headers));
  reader_.reset();
  websocket_ = std::make_unique<WebSocketPeer>(all_.handler, request_, all_.options.message_bytes_max, outgoing_);
  state_ = State::talking;
  ends_at_ = in(all_.options.ping_interval);
  connection_.wake();
  resume();
}

std::size_t HttpSession::talk(std::string_view bytes) {
  websocket_->read(bytes);
  connection_.wake();
  if (websocket_->is_closing()) end_talk();
  return bytes.size();
}

void HttpSession::send_messages(std::span<const std::string> texts) {
  if (state_ != State::talking) return;
  for (const std::string& text : texts) websocket_->send(text);
  connection_.wake();
}

void HttpSession::close(std::uint16_t code, std::string_view why) {
  if (state_ != State::talking) return;
  all_.requests.erase(std::exchange(request_, 0));  // the handler is done with it
  websocket_->close(code, why);
  connection_.wake();
  end_talk();
}

/// One side has said goodbye. Where the handler has not, it is told.
void HttpSession::end_talk() {
  ends_at_ = in(farewell_limit);
  if (websocket_->is_over()) leave();
  const std::uint64_t request = std::exchange(request_, 0);
  if (request == 0) return;
  all_.requests.erase(request);
  all_.handler.gone(request);
}

/// What the handler has not asked for. The connection ends with it.
void HttpSession::refuse(HttpAnswer answer) {
  if (reader_ && reader_->has_headers()) {
    const HttpRequest head = request(*reader_);
    all_.handler.refusing(&head, head.peer, answer);
  } else {
    all_.handler.refusing(nullptr, connection_.host(), answer);
  }
  give(std::move(answer), true);
}

void HttpSession::give(HttpAnswer answer, bool is_last) {
  const bool ends = is_last || answer.is_last || all_.is_stopping || (is_member_ && is_expired_);
  answers_.add(head_of(answer, {.length = answer.body.size(),
                                .is_last = ends,
                                .is_old = reader_ && reader_->has_headers() && reader_->is_old()}));
  if (!is_head_ && has_body(answer.status)) answers_.add(std::move(answer.body));
  finish_request(ends);
}

void HttpSession::finish_request(bool is_last) {
  reader_.reset();
  is_head_ = false;
  seat_.reset();
  quiet_since_ = ++all_.last;
  all_.requests.erase(std::exchange(request_, 0));
  if (is_last || all_.is_stopping) return leave();
  state_ = State::idle;
  ends_at_ = in(all_.options.idle_limit);
  connection_.wake();
}

void HttpSession::leave() {
  state_ = State::leaving;
  ends_at_ = in(all_.options.idle_limit);
  if (outgoing_.size() == 0) return go_on();
  connection_.wake();
}

void HttpSession::stop() {
  reads_on_ = false;
  if (state_ == State::idle) leave();
}

void HttpSession::give_up() {
  if (state_ == State::reading)
    return refuse(http_refusal(408, "timed out waiting for the complete request. Hint: check the network and retry"));
  if (state_ != State::talking || websocket_->is_closing() || !websocket_->beat()) return vanish();
  ends_at_ = in(all_.options.ping_interval);
  connection_.wake();
}

}  // namespace varpulis::net
