#include "apps/varpulis/run/metrics_server.h"

#include <atomic>
#include <future>
#include <vector>

#include "apps/varpulis/cli/listen_address.h"
#include "apps/varpulis/cli/version.h"
#include "connect/network.h"
#include "library/run_clock.h"
#include "net/http_server.h"
#include "net/timer.h"
#include "telemetry/metrics.h"

namespace varpulis::app {
namespace {

constexpr std::size_t connections_max = 32;
constexpr std::chrono::seconds fresh_for{1};        // numbers; a client that asks more often gets the same ones
constexpr std::chrono::milliseconds patience{500};  // for the run to give new ones

/// Lives on the network thread, from start() on.
class HttpMetrics final : public MetricsServer, net::HttpHandler {
 public:
  [[nodiscard]] static Result<std::unique_ptr<MetricsServer>> open(const net::Address& address);
  ~HttpMetrics() override;
  [[nodiscard]] std::string url() const override;
  void start(telemetry::ProgramNumbers numbers) override;
  [[nodiscard]] bool is_asked() const override { return is_asked_; }
  void give(telemetry::ProgramNumbers numbers) override;

 private:
  std::optional<net::HttpAnswer> check(const net::HttpRequest& request) override;
  void handle(std::uint64_t number, net::HttpRequest&& request) override;
  void answer_all();

  net::Address address_;
  std::atomic<bool> is_asked_ = false;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  std::shared_ptr<const telemetry::ProgramNumbers> numbers_;
  std::vector<std::uint64_t> waiting_;  // requests
  std::optional<net::Timer> patience_;
  bool is_closed_ = false;
  std::unique_ptr<net::HttpServer> server_;  // last: it uses the rest
};

Result<std::unique_ptr<MetricsServer>> HttpMetrics::open(const net::Address& address) {
  auto server = std::make_unique<HttpMetrics>();
  net::HttpServer::Options options{.address = address};
  options.connections_max = connections_max;
  options.body_bytes_max = 0;  // questions have none
  VARPULIS_TRY(server->server_, net::HttpServer::open(connect::network(), std::move(options), *server));
  server->address_ = address;
  server->address_.port = server->server_->port();
  return std::unique_ptr<MetricsServer>(std::move(server));
}

HttpMetrics::~HttpMetrics() {
  const auto gone = std::make_shared<std::promise<void>>();
  connect::network().post([this, gone] {
    is_closed_ = true;
    patience_.reset();
    gone->set_value();
  });
  gone->get_future().wait();
}

std::string HttpMetrics::url() const { return fmt::format("http://{}/metrics", address_.text()); }

void HttpMetrics::start(telemetry::ProgramNumbers numbers) {
  connect::network().post([this] { patience_.emplace(connect::network()); });
  give(std::move(numbers));
  server_->start();
}

void HttpMetrics::give(telemetry::ProgramNumbers numbers) {
  is_asked_ = false;
  connect::network().post([this, given = std::make_shared<const telemetry::ProgramNumbers>(std::move(numbers))] {
    numbers_ = given;
    answer_all();
  });
}

std::optional<net::HttpAnswer> HttpMetrics::check(const net::HttpRequest& request) {
  if (request.path != "/metrics" && request.path != "/health")
    return net::HttpAnswer{
        .status = 404, .body = "{\"error\": \"path not found. Hint: use /metrics or /health\"}\n", .headers = {}};
  if (request.method != "GET" && request.method != "HEAD")
    return net::HttpAnswer{.status = 405,
                           .body = "{\"error\": \"method not allowed. Hint: use GET or HEAD\"}\n",
                           .headers = "Allow: GET, HEAD\r\n"};
  return std::nullopt;
}

void HttpMetrics::handle(std::uint64_t number, net::HttpRequest&& request) {
  if (is_closed_) return;
  const auto now = std::chrono::steady_clock::now();
  if (request.path == "/health") {
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now - begun_).count();
    return server_->answer(
        number, {.status = 200,
                 .body = fmt::format("{{\"status\": \"healthy\", \"uptime_seconds\": {}, \"version\": \"{}\"}}\n",
                                     seconds, version()),
                 .headers = {}});
  }
  waiting_.push_back(number);
  if (now - numbers_->taken < fresh_for) return answer_all();
  is_asked_ = true;
  if (waiting_.size() == 1) patience_->start(patience, [this] { answer_all(); });
}

void HttpMetrics::answer_all() {
  patience_->stop();
  if (waiting_.empty()) return;
  telemetry::ProcessNumbers process{.version = std::string(version()),
                                    .now = std::chrono::steady_clock::now(),
                                    .usage = os::process_usage(),
                                    .server = {}};
  process.clock_jumps = clock_jumps();
  if (numbers_->live.journal) process.journal = {.statistics = *numbers_->live.journal, .sync_age = numbers_->live.sync_age};
  const net::HttpAnswer answer{.status = 200,
                               .body = telemetry::metrics_text({numbers_.get(), 1}, process),
                               .headers = {},
                               .content_type = "text/plain; version=0.0.4; charset=utf-8"};
  for (const std::uint64_t number : std::exchange(waiting_, {})) server_->answer(number, answer);
}

}  // namespace

Result<void> MetricsServer::check_address(std::string_view address) {
  VARPULIS_CHECK(listen_address("metrics", address));
  return {};
}

Result<std::unique_ptr<MetricsServer>> MetricsServer::open(std::string_view address) {
  VARPULIS_TRY(const net::Address at, listen_address("metrics", address));
  return HttpMetrics::open(at);
}

}  // namespace varpulis::app
