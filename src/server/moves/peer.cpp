#include "server/moves/peer.h"

#include <future>

#include "base/display_width.h"
#include "net/http_client.h"
#include "net/post_and_wait.h"
#include "server/body.h"
#include "server/moves/messages.h"

namespace varpulis::server {
namespace {

constexpr std::chrono::seconds peer_patience{30};
constexpr std::size_t peer_answer_bytes_max = std::size_t{256} << 20U;

}  // namespace

PeerNetwork::~PeerNetwork() {
  net::post_and_wait(loop, [] {});
}

struct Peer::Work final : net::HttpClient::Events {
  Work(PeerNetwork& given_network, std::string given_address, net::HttpUrl given_url, Secret given_credential)
      : network(given_network),
        address(std::move(given_address)),
        url(std::move(given_url)),
        credential(std::move(given_credential)) {}

  void progressed(const net::HttpResponse& /*response*/, std::string& body) override {
    if (body.size() > peer_answer_bytes_max)
      client->give_up(
          fmt::format("the response from {} is too large. Hint: check that the URL belongs to "
                      "a Varpulis server",
                      address));
  }
  void answered(const net::HttpResponse& response) override {
    if (response.status / 100 == 2) return finish(std::string(response.body));
    const Result<Body> body = Body::parse(response.body);
    const Result<std::string> why = body ? body->text("error") : body.error();
    const Result<std::string> word = body ? body->text("code") : body.error();
    if (!why || !word) {
      return finish(
          Error(ErrorCode::io, fmt::format("{} is not a Varpulis server (status {}). Hint: check the URL's host and "
                                           "port, and that any proxy in between can reach the server",
                                           address, response.status)));
    }
    if (*word == "not_found" && why->starts_with("there is no such path")) {
      return finish(
          Error(ErrorCode::unsupported,
                fmt::format("{} runs an older release that does not support moves. Hint: upgrade that server first",
                            address)));
    }
    const ErrorCode code = *word == "unknown_move"   ? ErrorCode::not_found
                           : *word == "rate_limited" ? ErrorCode::limit_exceeded
                                                     : ErrorCode::unavailable;
    const std::string_view remedy =
        *word == "invalid_api_key" ? ". Hint: pass an API key of the target server with --to-key" : "";
    finish(Error(code, fmt::format("{} rejected the request: {}{}", address, one_line(*why), remedy)));
  }
  void failed(const std::string& cause) override { finish(Error(ErrorCode::io, cause)); }
  void finish(Result<std::string> result) { std::exchange(done, nullptr)(std::move(result)); }

  PeerNetwork& network;
  std::string address;
  net::HttpUrl url;
  Secret credential;  // a header, with its line end
  // Of the network thread.
  std::unique_ptr<net::HttpClient> client;
  std::function<void(Result<std::string>)> done;
};

Result<std::string> Peer::address_of(std::string_view url) {
  while (url.ends_with('/')) url.remove_suffix(1);
  // Before anything quotes it.
  if (url.find_first_of("@?#") != std::string_view::npos)
    return Error(
        ErrorCode::invalid_argument,
        "the server URL contains credentials, a query or a fragment. Hint: use a URL such as https://HOST:PORT");
  VARPULIS_CHECK(net::HttpUrl::parse(url));
  return std::string(url);
}

Result<std::unique_ptr<Peer>> Peer::open(PeerNetwork& network, const tenancy::Move& move,
                                         const std::optional<Secret>& key) {
  VARPULIS_TRY(net::HttpUrl url, net::HttpUrl::parse(move.target));
  if (url.target == "/") url.target.clear();
  if (!move.is_trusted) url.server.egress = network.egress;
  if (key && !std::ranges::all_of(key->reveal(), [](char c) { return c > 0x20 && c < 0x7f; }))
    return Error(ErrorCode::invalid_argument,
                 "the API key for the target server contains whitespace, a control character or non-ASCII text. "
                 "Hint: check --to-key for stray characters, such as a trailing newline");
  std::string credential = !key           ? fmt::format("{}: {}\r\n", ticket_header, move.ticket)
                           : key->empty() ? std::string()
                                          : fmt::format("x-api-key: {}\r\n", key->reveal());
  return std::unique_ptr<Peer>(
      new Peer(std::make_shared<Work>(network, move.target, std::move(url), Secret(std::move(credential)))));
}

Peer::~Peer() {
  work_->network.loop.post([work = work_] {
    work->client.reset();
    work->done = nullptr;
  });
}

void Peer::send(std::string_view path, std::string_view body, std::function<void(Result<std::string>)> done) {
  std::string request = fmt::format(
      "POST {}{} HTTP/1.1\r\nHost: {}\r\n{}Content-Type: application/octet-stream\r\nContent-Length: {}\r\n\r\n",
      work_->url.target, path, work_->url.host, work_->credential.reveal(), body.size());
  request += body;
  work_->network.loop.post([work = work_, request = std::move(request), done = std::move(done)]() mutable {
    if (!work->client)
      work->client = std::make_unique<net::HttpClient>(work->network.loop, work->url.server, peer_patience, *work);
    work->done = std::move(done);
    work->client->send(std::move(request));
  });
}

Result<std::string> Peer::ask(std::string_view path, std::string_view body) {
  PeerNetwork& network = work_->network;
  const std::int64_t end = network.clock.now() + std::chrono::nanoseconds(peer_patience).count();
  for (;;) {
    const auto answer = std::make_shared<std::promise<Result<std::string>>>();
    std::future<Result<std::string>> came = answer->get_future();
    send(path, body, [answer](Result<std::string> given) { answer->set_value(std::move(given)); });
    while (came.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready) {
      if (network.ends_soon)
        return Error(ErrorCode::io, "the server is shutting down. Hint: retry after it has restarted");
    }
    Result<std::string> result = came.get();
    if (result || result.error().code() != ErrorCode::limit_exceeded) return result;
    if (network.ends_soon || network.clock.now() >= end ||
        !network.clock.wait_until(network.clock.now() + 100 * ns_per_ms))
      return result;
  }
}

}  // namespace varpulis::server
