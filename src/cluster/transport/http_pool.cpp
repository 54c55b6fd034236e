#include "cluster/transport/http_pool.h"

#include <list>
#include <map>

#include "net/http_client.h"
#include "net/post_and_wait.h"
#include "net/timer.h"

namespace varpulis::cluster {
namespace {

// To one machine. A request to an independent pipeline calls all its tasks at once, and must not reconnect each time.
constexpr std::size_t idle_connections_max = 128;
constexpr std::size_t pool_answer_bytes_max = std::size_t{1} << 30U;

}  // namespace

/// Of the network thread.
class HttpPool::Work final : public std::enable_shared_from_this<Work> {
 public:
  Work(net::Loop& loop, net::Tls tls) : loop_(loop), tls_(std::move(tls)) {}

  void send(const Request& request, Done<Answer> done) {
    Result<net::HttpUrl> url = net::HttpUrl::parse(request.url);
    if (is_closed_ || !url)
      return done(Error(ErrorCode::io, is_closed_ ? "this node is shutting down. Hint: retry after it has restarted"
                                                  : url.error().message()));
    url->server.use(tls_);
    Lines& lines = lines_[request.url];
    auto line = std::ranges::find_if(lines, [](const Line& each) { return !each.done; });
    if (line == lines.end()) line = lines.emplace(lines.end(), *this, request.url, url->server);
    line->done = std::move(done);
    line->timer.start(request.timeout, [own = &*line, cause = fmt::format("{} is not responding", request.url)] {
      own->client.give_up(cause);
    });
    line->client.send(fmt::format("{} {}{} HTTP/1.1\r\nHost: {}\r\n{}Content-Length: {}\r\n\r\n", request.method,
                                  url->target == "/" ? "" : url->target, request.path, url->host, request.headers,
                                  request.body.size()) +
                      request.body);
    line->client.wait_for_ever();
  }

  void close() {
    is_closed_ = true;
    for (const auto& [url, lines] : std::exchange(lines_, {})) {
      for (const Line& line : lines) {
        if (line.done)
          line.done(Error(ErrorCode::io, "this node is shutting down. Hint: retry after it has restarted"));
      }
    }
  }

 private:
  struct Line final : net::HttpClient::Events {
    Line(Work& given_pool, std::string given_url, const net::Address& server)
        : pool(given_pool),
          url(std::move(given_url)),
          timer(pool.loop_),
          client(pool.loop_, server, std::chrono::hours(1), *this) {}

    void progressed(const net::HttpResponse& /*response*/, std::string& body) override {
      if (body.size() > pool_answer_bytes_max)
        client.give_up(fmt::format("the response from {} exceeds {} bytes", url, pool_answer_bytes_max));
    }
    void answered(const net::HttpResponse& response) override {
      finish(Answer{.status = response.status, .body = std::string(response.body)});
    }
    void failed(const std::string& cause) override { finish(Error(ErrorCode::io, cause)); }
    void finish(Result<Answer> answer) {
      timer.stop();
      // No event of a client may destroy it.
      if (!answer || pool.lines_[url].size() > idle_connections_max)
        pool.loop_.post([own = pool.shared_from_this(), address = url, has_failed = !answer] {
          own->drop_idle(address, has_failed ? 0 : idle_connections_max);
        });
      std::exchange(done, nullptr)(std::move(answer));
    }

    Work& pool;
    std::string url;
    net::Timer timer;
    net::HttpClient client;
    Done<Answer> done;  // null: it is idle
  };
  using Lines = std::list<Line>;

  void drop_idle(const std::string& url, std::size_t kept) {
    const auto found = lines_.find(url);
    if (found == lines_.end()) return;
    found->second.remove_if(
        [idle = std::size_t{0}, kept](const Line& each) mutable { return !each.done && ++idle > kept; });
    if (found->second.empty()) lines_.erase(found);
  }

  net::Loop& loop_;
  const net::Tls tls_;
  std::map<std::string, Lines> lines_;  // by URL
  bool is_closed_ = false;
};

HttpPool::HttpPool(net::Loop& loop, net::Tls tls) : loop_(loop), work_(std::make_shared<Work>(loop, std::move(tls))) {}

void HttpPool::send(Request request, Done<Answer> done) {
  loop_.post([work = work_, request = std::move(request), done = std::move(done)]() mutable {
    work->send(request, std::move(done));
  });
}

void HttpPool::close() {
  net::post_and_wait(loop_, [this] { work_->close(); });
}

}  // namespace varpulis::cluster
