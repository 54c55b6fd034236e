#include "identity/web_requests.h"

namespace varpulis::identity {
namespace {

bool is_this_machine(std::string_view host) { return host == "localhost" || host == "127.0.0.1" || host == "::1"; }

}  // namespace

Result<net::HttpUrl> protected_url(std::string_view url) {
  VARPULIS_TRY(net::HttpUrl parsed, net::HttpUrl::parse(url));
  if (!parsed.user.empty())
    return Error(ErrorCode::invalid_argument, fmt::format("the URL for {} contains a username. Hint: remove the "
                                                          "credentials from the URL",
                                                          parsed.server.host));
  if (!parsed.server.tls && !is_this_machine(parsed.server.host)) {
    return Error(ErrorCode::invalid_argument, fmt::format("`{}` is not encrypted. Hint: use an https:// URL", url));
  }
  return parsed;
}

struct WebRequests::State {
  State(net::Loop& network, std::string authorities) : loop(network), ca_file(std::move(authorities)) {}

  net::Loop& loop;
  std::string ca_file;
  std::map<std::uint64_t, std::unique_ptr<Request>> under_way;
  std::uint64_t last = 0;
};

struct WebRequests::Request final : net::HttpClient::Events {
  Request(const std::shared_ptr<State>& state, std::uint64_t id, const net::Address& server, Done call)
      : all(state), loop(state->loop), number(id), done(std::move(call)), client(loop, server, timeout, *this) {}

  void answered(const net::HttpResponse& response) override { finish(Answer{.status = response.status, .body = std::string(response.body)}); }
  void failed(const std::string& cause) override { finish(Error(ErrorCode::unavailable, cause)); }
  void progressed(const net::HttpResponse& /*response*/, std::string& body) override {
    if (body.size() > answer_bytes_max) client.give_up(fmt::format("the response exceeds {} bytes", answer_bytes_max));
  }
  /// The client may not be destroyed while it calls us, so that follows later.
  void finish(Result<Answer> answer) {
    loop.post([state = all, id = number, answer = std::move(answer)] {
      const std::shared_ptr<State> here = state.lock();
      if (!here) return;
      const auto request = here->under_way.extract(id);
      if (request.empty()) return;
      const Done call = std::move(request.mapped()->done);
      call(answer);
    });
  }

  std::weak_ptr<State> all;
  net::Loop& loop;
  std::uint64_t number;
  Done done;
  net::HttpClient client;
};

WebRequests::WebRequests(net::Loop& loop, std::string ca_file) : state_(std::make_shared<State>(loop, std::move(ca_file))) {}
WebRequests::~WebRequests() = default;

void WebRequests::send(const WebRequest& request, Done done) {
  const auto refuse = [&](Error why) {
    state_->loop.post([state = std::weak_ptr(state_), done, why = std::move(why)] {
      if (!state.expired()) done(why);
    });
  };
  Result<net::HttpUrl> url = protected_url(request.url);
  if (!url) return refuse(std::move(url).error());
  if (state_->under_way.size() >= under_way_max)
    return refuse(Error(ErrorCode::limit_exceeded, "too many logins are in progress. Hint: retry in a few seconds"));
  if (url->server.tls) url->server.tls->ca_file = state_->ca_file;
  std::string text = fmt::format("{} {} HTTP/1.1\r\nHost: {}\r\nUser-Agent: varpulis\r\nAccept: application/json\r\nConnection: close\r\n", request.form ? "POST" : "GET",
                                 url->target, url->host);
  if (!request.authorization.empty()) text += fmt::format("Authorization: {}\r\n", request.authorization.reveal());
  if (request.form) text += fmt::format("Content-Type: application/x-www-form-urlencoded\r\nContent-Length: {}\r\n", request.form->size());
  text += "\r\n" + request.form.value_or("");
  const std::uint64_t number = ++state_->last;
  auto& made = state_->under_way[number];
  made = std::make_unique<Request>(state_, number, url->server, std::move(done));
  made->client.send(std::move(text));
}

}  // namespace varpulis::identity
