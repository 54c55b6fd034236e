#include "api_client/client.h"

#include <algorithm>
#include <condition_variable>

#include "base/display_width.h"
#include "base/mutex.h"
#include "codec/json_answer.h"
#include "data/members.h"
#include "net/backoff.h"
#include "net/http_client.h"
#include "net/pins.h"
#include "net/post_and_wait.h"

namespace varpulis::api_client {
namespace {

constexpr std::chrono::seconds answer_limit{60};  // a program may have connectors that take a while to open
constexpr std::size_t answer_bytes_max = std::size_t{256} << 20U;
constexpr std::size_t unread_bytes_max = std::size_t{4}
                                         << 20U;        // of an answer that goes on; the server waits meanwhile
constexpr std::chrono::milliseconds look_interval{50};  // at whether this program is to end
constexpr std::chrono::milliseconds retry_first{250}, retry_last{15'000};
constexpr int fine = 200, redirects = 300, refusals = 400, unauthorized = 401;
constexpr std::chrono::seconds election_patience{30};

bool can_be_key(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c > 0x20 && c < 0x7f; });
}

Error ended() {
  return {ErrorCode::cancelled,
          "interrupted before the server responded. Hint: the request may have taken effect; check with `varpulis "
          "pipelines` before repeating it"};
}

/// The server wants a key, or another one. Says where the one that it got is from, and never what it is.
Error wrong_key(const Endpoint& place) {
  if (place.key.empty()) {
    return {ErrorCode::permission_denied,
            fmt::format("API error ({}): {} requires an API key. Hint: set VARPULIS_API_KEY, pass --api-key, or save "
                        "the key with `varpulis init "
                        "--api-key KEY`",
                        unauthorized, place.url)};
  }
  return {ErrorCode::permission_denied,
          fmt::format("API error ({}): {} rejected the API key from {}. Hint: check that the key is correct and was "
                      "issued by this server",
                      unauthorized, place.url, place.origin)};
}

}  // namespace

struct Client::Work final : net::HttpClient::Events {
  /// What came, as the network thread leaves it.
  struct Reply {
    int status = 0;  // 0: there is no answer
    std::string reason, location, body;
    std::string failure;  // why there is none
  };

  Work(Endpoint where, net::HttpUrl address, const std::atomic<bool>& stops)
      : place(std::move(where)), url(std::move(address)), interrupted(stops) {}
  ~Work() { hang_up(); }

  /// Afterwards the network thread has nothing to do with this.
  void hang_up() {
    net::post_and_wait(loop, [this] { client.reset(); });
  }
  void send(std::string_view method, std::string_view path, std::string_view body, bool goes_on,
            std::string_view media_type = "application/json") {
    std::string request = fmt::format("{} {}{} HTTP/1.1\r\nHost: {}\r\nUser-Agent: varpulis/{}\r\n", method, url.target,
                                      path, url.host, VARPULIS_VERSION);
    request += fmt::format("Accept: {}\r\n", goes_on ? "text/event-stream, application/json" : "application/json");
    if (!place.key.empty()) request += fmt::format("x-api-key: {}\r\n", place.key.reveal());
    if (!body.empty()) request += fmt::format("Content-Type: {}\r\n", media_type);
    if (!body.empty() || method != "GET") request += fmt::format("Content-Length: {}\r\n", body.size());
    request += "\r\n";
    request += body;
    follows = goes_on;
    {
      const MutexLock lock(mutex);
      reply.reset();
      stream.clear();
    }
    loop.post([this, request = std::move(request)] {
      if (!client) client = std::make_unique<net::HttpClient>(loop, url.server, answer_limit, *this);
      client->send(request);
    });
  }
  /// Waits until there is an answer or more of it, for `limit` at most. False: this program is to end.
  bool wait(MutexLock& lock, std::chrono::milliseconds limit) VARPULIS_REQUIRES(mutex) {
    const auto end = std::chrono::steady_clock::now() + limit;
    while (!reply && stream.empty() && !interrupted && std::chrono::steady_clock::now() < end)
      came.wait_for(lock, look_interval);
    return !interrupted;
  }

  [[nodiscard]] Error stranger(std::string_view detail) const {
    return {ErrorCode::invalid_data,
            fmt::format("{} did not respond like a Varpulis server{}. Hint: check the URL and port", place.url,
                        detail.empty() ? std::string() : fmt::format(" ({})", detail))};
  }
  /// `reply`, if it is one of a server of programs.
  [[nodiscard]] ApiResult<Answer> understood() const VARPULIS_REQUIRES(mutex) {
    if (reply->status == 0) return Error(ErrorCode::unavailable, reply->failure);
    const std::string line = one_line(fmt::format("{} {}", reply->status, reply->reason));
    if (reply->status >= redirects && reply->status < refusals)
      return {stranger(fmt::format("{}; redirects to {}", line, one_line(reply->location))), {reply->status}};
    Result<data::Map> body = codec::read_answer(reply->body);
    if (!body) return {stranger(line), {reply->status}};
    if (reply->status >= refusals) {
      const data::Value* const error = body->find("error");
      if (error == nullptr || error->kind() != data::Kind::text) return {stranger(line), {reply->status}};
    }
    if (reply->status == unauthorized) return {wrong_key(place), {unauthorized, text_member(*body, "code")}};
    return Answer{.status = reply->status, .body = std::move(*body)};
  }

  void progressed(const net::HttpResponse& response, std::string& body) override {
    if (follows && response.status == fine) {
      client->wait_for_ever();
      const MutexLock lock(mutex);
      stream += std::exchange(body, {});
      if (stream.size() > unread_bytes_max) client->set_reading(false);
      came.notify_one();
    } else if (body.size() > answer_bytes_max) {
      client->give_up(
          fmt::format("the response from {} exceeds the limit of {} MiB", url.server.text(), answer_bytes_max >> 20U));
    }
  }
  void answered(const net::HttpResponse& response) override {
    tell({.status = response.status,
          .reason = std::string(response.reason),
          .location = std::string(response.headers["Location"]),
          .body = std::string(response.body),
          .failure = {}});
  }
  void failed(const std::string& cause) override {
    tell({.status = 0, .reason = {}, .location = {}, .body = {}, .failure = cause});
  }
  void tell(Reply what) {
    const MutexLock lock(mutex);
    reply = std::move(what);
    came.notify_one();
  }

  Endpoint place;
  const net::HttpUrl url;
  const std::atomic<bool>& interrupted;
  net::Backoff backoff{retry_first, retry_last};
  std::atomic<bool> follows = false;  // the answer goes on

  Mutex mutex;
  std::condition_variable came;
  std::string stream VARPULIS_GUARDED_BY(mutex);  // what came of an answer that goes on, and was not taken yet
  std::optional<Reply> reply VARPULIS_GUARDED_BY(mutex);

  net::Loop loop;
  std::unique_ptr<net::HttpClient> client;  // of the network thread
};

Result<std::unique_ptr<Client>> Client::open(Endpoint place, const std::atomic<bool>& interrupted) {
  while (place.url.ends_with('/')) place.url.pop_back();
  // Before anything quotes it.
  if (place.url.find('@') != std::string::npos)
    return Error(ErrorCode::invalid_argument,
                 "the server URL must not contain a user name or "
                 "password. Hint: authenticate with --api-key");
  VARPULIS_TRY(net::HttpUrl url, net::HttpUrl::parse(place.url));
  if (url.target.find('?') != std::string::npos || place.url.find('#') != std::string::npos) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid server URL `{}`. Hint: remove the `{}` and everything after it", place.url,
                             url.target.find('?') == std::string::npos ? '#' : '?'));
  }
  if (url.target == "/") url.target.clear();
  if (!place.pins.empty()) {
    if (!net::are_pins(place.pins))
      return Error(ErrorCode::invalid_argument,
                   fmt::format("invalid CA pin `{}`. Hint: use `sha256:` and 64 hexadecimal digits, as `varpulis "
                               "cluster token` prints it",
                               one_line(place.pins)));
    url.server.use({.ca_file = {}, .certificate_file = {}, .key_file = {}, .expects_member = true, .pins = place.pins});
  }
  if (!can_be_key(place.key.reveal()))
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the API key from {} contains a space, a line break or another invalid character. Hint: "
                             "check that the key was copied correctly",
                             place.origin));
  return std::unique_ptr<Client>(new Client(std::make_unique<Work>(std::move(place), std::move(url), interrupted)));
}

Client::Client(std::unique_ptr<Work> work) : work_(std::move(work)) {}
Client::~Client() = default;

Result<std::unique_ptr<Client>> Client::another() const { return open(work_->place, work_->interrupted); }

Result<std::unique_ptr<Client>> Client::at(std::string url) const {
  if (work_->url.server.tls && url.starts_with("http:")) url.insert(url.find(':'), "s");
  Endpoint place = work_->place;
  place.url = std::move(url);
  return open(std::move(place), work_->interrupted);
}

const std::string& Client::url() const { return work_->place.url; }

Error Client::stranger(std::string_view detail) const { return work_->stranger(detail); }

Result<void> Client::wait_for_reply() {
  MutexLock lock(work_->mutex);
  while (!work_->reply) {
    if (work_->wait(lock, answer_limit)) continue;
    lock.unlock();
    work_->hang_up();
    return ended();
  }
  return {};
}

ApiResult<Client::Answer> Client::call(std::string_view method, std::string_view path, std::string_view body) {
  // Coordinators that choose a leader have not carried it out.
  for (const auto end = std::chrono::steady_clock::now() + election_patience;;) {
    work_->send(method, path, body, false);
    VARPULIS_CHECK(wait_for_reply());
    MutexLock lock(work_->mutex);
    if (work_->reply->status != status_not_leader || std::chrono::steady_clock::now() >= end)
      return work_->understood();
    work_->reply.reset();
    if (!work_->wait(lock, retry_first)) return ended();
  }
}

ApiResult<std::string> Client::exchange_bytes(std::string_view method, std::string_view path, std::string_view bytes) {
  do {
    work_->send(method, path, bytes, false, "application/octet-stream");
    VARPULIS_CHECK(wait_for_reply());
    const MutexLock lock(work_->mutex);
    if (work_->reply->status == fine) {
      work_->backoff.succeeded();
      return std::move(work_->reply->body);
    }
    const ApiResult<Answer> answer = work_->understood();
    if (!answer) return {answer.error(), answer.rejection()};
    if (!answer->is_refusal()) return stranger();
    if (answer->rejection().code != "rate_limited") return {answer->refusal(), answer->rejection()};
  } while (wait_for_retry());
  return ended();
}

ApiResult<std::string> Client::fetch(std::string_view path) { return exchange_bytes("GET", path, {}); }

ApiResult<std::string> Client::upload(std::string_view path, std::string_view bytes) {
  return exchange_bytes("POST", path, bytes);
}

ApiResult<data::Map> Client::ask(std::string_view method, std::string_view path, std::string_view body) {
  ApiResult<Answer> answer = call(method, path, body);
  if (!answer) return {answer.error(), answer.rejection()};
  if (answer->is_refusal()) return {answer->refusal(), answer->rejection()};
  return std::move(answer->body);
}

ApiResult<Client::Answer> Client::follow(std::string_view path, std::chrono::milliseconds pause,
                                         const std::function<bool(std::string_view text)>& take) {
  work_->send("GET", path, {}, true);
  MutexLock lock(work_->mutex);
  for (bool has_begun = false;;) {
    const bool goes_on = work_->wait(lock, pause);
    const std::string text = std::exchange(work_->stream, {});
    if (goes_on && text.empty() && work_->reply) break;
    lock.unlock();
    if (!text.empty() && !std::exchange(has_begun, true)) work_->backoff.succeeded();
    if (text.size() > unread_bytes_max) {
      work_->loop.post([work = work_.get()] {
        if (work->client) work->client->set_reading(true);
      });
    }
    if (!goes_on || (has_begun && !take(text))) {
      work_->hang_up();
      return goes_on ? ApiResult<Answer>(Answer{.status = fine, .body = {}}) : ended();
    }
    lock.lock();
  }
  if (work_->reply->status == fine) return Answer{.status = fine, .body = {}};
  return work_->understood();
}

bool Client::wait_for_retry() {
  const auto end = std::chrono::steady_clock::now() + work_->backoff.next();
  MutexLock lock(work_->mutex);
  while (!work_->interrupted && std::chrono::steady_clock::now() < end) work_->came.wait_for(lock, look_interval);
  return !work_->interrupted;
}

}  // namespace varpulis::api_client
