#include "connect/http_exchange.h"

#include <condition_variable>
#include <future>
#include <optional>

#include "base/mutex.h"
#include "connect/network.h"
#include "net/http_client.h"

namespace varpulis::connect {
namespace {

// Per thread, because the connector ABI lies between the observer and the exchange.
// A pointer, because mingw-w64 frees thread-local objects before it runs their destructors.
thread_local const std::function<void()>* exchange_observer = nullptr;

}  // namespace

void HttpExchange::observe_this_thread(const std::function<void()>* on_success) { exchange_observer = on_success; }

bool HttpExchange::Answer::is_temporary() const {
  constexpr int timed_out = 408, too_many = 429, not_yet = 500;
  return status == timed_out || status == too_many || status >= not_yet;
}

struct HttpExchange::Work final : net::HttpClient::Events {
  void progressed(const net::HttpResponse& /*response*/, std::string& body) override {
    answer.body += body;
    body.clear();
    if (answer.body.size() > body_bytes_max)
      client->give_up(fmt::format("the response exceeds the limit of {} MB", body_bytes_max >> 20U));
  }
  void answered(const net::HttpResponse& response) override {
    answer.status = response.status;
    answer.reason = response.reason;
    answer.retry_after = response.headers["Retry-After"];
    answer.tag = response.headers["ETag"];
    answer.body += response.body;
    finish({});
  }
  void failed(const std::string& cause) override { finish(cause); }
  void finish(const std::string& cause) {
    const MutexLock lock(mutex);
    failure = cause;
    is_done = true;
    ++finished;
    changed.notify_all();
  }
  void cancel(std::uint64_t number) {
    MutexLock lock(mutex);
    if (number != finished) return;
    lock.unlock();
    client->give_up("the request was canceled");
  }

  std::optional<net::HttpClient> client;  // of the network thread
  Mutex mutex;
  std::condition_variable changed;
  bool is_done VARPULIS_GUARDED_BY(mutex) = false;
  std::uint64_t finished VARPULIS_GUARDED_BY(mutex) = 0;  // requests
  Answer answer;  // of the network thread until is_done
  std::string failure VARPULIS_GUARDED_BY(mutex);
};

HttpExchange::HttpExchange(net::Address server, std::chrono::milliseconds timeout) : work_(std::make_unique<Work>()) {
  network().post([work = work_.get(), server = std::move(server), timeout] { work->client.emplace(network(), server, timeout, static_cast<net::HttpClient::Events&>(*work)); });
}

HttpExchange::~HttpExchange() {
  const auto gone = std::make_shared<std::promise<void>>();
  network().post([work = work_.get(), gone] {
    work->client.reset();
    gone->set_value();
  });
  gone->get_future().wait();
}

Result<HttpExchange::Answer> HttpExchange::ask(std::string request, const std::function<bool()>& is_cancelled) {
  {
    const MutexLock lock(work_->mutex);
    work_->is_done = false;
    work_->answer = {};
  }
  network().post([work = work_.get(), text = std::move(request)] { work->client->send(text); });
  MutexLock lock(work_->mutex);
  const auto is_done = [this]() VARPULIS_REQUIRES(work_->mutex) { return work_->is_done; };
  while (!work_->changed.wait_for(lock, std::chrono::seconds(1), is_done)) {
    if (is_cancelled && is_cancelled())
      network().post([work = work_.get(), number = work_->finished] { work->cancel(number); });
  }
  if (!work_->failure.empty()) return Error(ErrorCode::unavailable, work_->failure);
  if (exchange_observer != nullptr && work_->answer.is_fine()) (*exchange_observer)();
  return std::move(work_->answer);
}

}  // namespace varpulis::connect
