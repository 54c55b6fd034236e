#pragma once
// Asks a web server and waits for the answer: for threads that have nothing else to do meanwhile.
#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "base/result.h"
#include "net/address.h"

namespace varpulis::connect {

class HttpExchange {
 public:
  struct Answer {
    int status = 0;
    std::string reason, retry_after, body;
    std::string tag;  // the header ETag
    [[nodiscard]] bool is_fine() const { return status >= 200 && status < 300; }
    /// Whether the same request may work later.
    [[nodiscard]] bool is_temporary() const;
  };
  static constexpr std::size_t body_bytes_max = std::size_t{512} << 20U;

  HttpExchange(net::Address server, std::chrono::milliseconds timeout);
  ~HttpExchange();
  HttpExchange(const HttpExchange&) = delete;
  HttpExchange& operator=(const HttpExchange&) = delete;

  /// `request` is whole, with headers and body. Errors: no answer came, or a longer one than body_bytes_max.
  /// `is_cancelled` is first polled after a second, so that a request that cleans up can still complete.
  [[nodiscard]] Result<Answer> ask(std::string request, const std::function<bool()>& is_cancelled = {});
  /// Calls `on_success` for each 2xx response that the calling thread receives. It must outlive those requests.
  static void observe_this_thread(const std::function<void()>* on_success);

 private:
  struct Work;
  std::unique_ptr<Work> work_;
};

}  // namespace varpulis::connect
