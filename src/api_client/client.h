#pragma once
// Calls to a server of programs (`varpulis server`), one at a time. Each waits for its answer, or until the user ends
// this program.
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "base/secret.h"
#include "data/value.h"

namespace varpulis::api_client {

/// The status of a coordinator that is not the leader. It has not carried out the request.
inline constexpr int status_not_leader = 421;

/// How the server rejected a request.
struct Rejection {
  int status = 0;         // HTTP; 0 if the request succeeded or got no response
  std::string code = {};  // such as `rate_limited`; empty if the response has none
};

/// The Result of a request. Callers branch on `rejection()`, never on the error message.
template <typename T>
class [[nodiscard]] ApiResult : public Result<T> {
 public:
  using Result<T>::Result;
  ApiResult(Error failure, Rejection details) : Result<T>(std::move(failure)), rejection_(std::move(details)) {}

  [[nodiscard]] const Rejection& rejection() const { return rejection_; }

 private:
  Rejection rejection_;
};

/// Where a server is, and the client's key.
struct Endpoint {
  std::string url;          // such as https://host:9000
  Secret key = {};          // empty: none
  std::string origin = {};  // of the key, for messages: an option, a file
  std::string pins = {};    // as in net::Tls; with them an http:// URL uses TLS too
};

class Client {
 public:
  /// `interrupted` outlives the server. Nothing is sent yet. Errors: the address is none, or the key cannot be one.
  [[nodiscard]] static Result<std::unique_ptr<Client>> open(Endpoint place, const std::atomic<bool>& interrupted);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  struct Answer {
    int status = 0;
    data::Map body;
    [[nodiscard]] bool is_refusal() const;
    /// `API error (404): pipeline not found: x`
    [[nodiscard]] Error refusal() const;
    [[nodiscard]] Rejection rejection() const;
  };
  /// `body` is JSON. Errors: `unavailable` where asking again may help (no listener, no answer in time), else that
  /// something else answers there, that it wants another key, or that this program is to end.
  [[nodiscard]] ApiResult<Answer> call(std::string_view method, std::string_view path, std::string_view body = {});
  /// The same, and a refusal is an error too.
  [[nodiscard]] ApiResult<data::Map> ask(std::string_view method, std::string_view path, std::string_view body = {});
  /// GET of what is no JSON, and POST of it. They wait while the server says that it is asked too often.
  [[nodiscard]] ApiResult<std::string> fetch(std::string_view path);
  [[nodiscard]] ApiResult<std::string> upload(std::string_view path, std::string_view bytes);

  /// An answer that goes on: `take` gets what comes, and an empty text after each `pause` without anything; it returns false to end it. The result is an
  /// answer of status 200 when the stream has ended, or a refusal.
  [[nodiscard]] ApiResult<Answer> follow(std::string_view path, std::chrono::milliseconds pause,
                                         const std::function<bool(std::string_view text)>& take);
  /// Waits before the next attempt to reach the server, longer each time until an answer has come. False: this program is to end.
  [[nodiscard]] bool wait_for_retry();

  /// For calls while this one follows something.
  [[nodiscard]] Result<std::unique_ptr<Client>> another() const;
  /// Another node of the same cluster, with the same credentials. It uses TLS if this one does.
  [[nodiscard]] Result<std::unique_ptr<Client>> at(std::string url) const;
  [[nodiscard]] const std::string& url() const;
  /// What answers there does so in another way than servers of programs do.
  [[nodiscard]] Error stranger(std::string_view detail = {}) const;

 private:
  struct Work;
  explicit Client(std::unique_ptr<Work> work);
  [[nodiscard]] Result<void> wait_for_reply();
  [[nodiscard]] ApiResult<std::string> exchange_bytes(std::string_view method, std::string_view path,
                                                      std::string_view bytes);

  std::unique_ptr<Work> work_;
};

}  // namespace varpulis::api_client
