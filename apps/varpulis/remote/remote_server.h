#pragma once
// Calls to a server of programs (`varpulis server`), one at a time. Each waits for its answer, or until the user ends
// this program.
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"
#include "data/value.h"

namespace varpulis::app {

/// Where a server is, and the client's key.
struct RemotePlace {
  std::string url;          // such as https://host:9000
  Secret key = {};          // empty: none
  std::string origin = {};  // of the key, for messages: an option, a file
  std::string pins = {};    // as in net::Tls; with them an http:// URL uses TLS too
};

class RemoteServer {
 public:
  /// `interrupted` outlives the server. Nothing is sent yet. Errors: the address is none, or the key cannot be one.
  [[nodiscard]] static Result<std::unique_ptr<RemoteServer>> open(RemotePlace place, const std::atomic<bool>& interrupted);
  ~RemoteServer();
  RemoteServer(const RemoteServer&) = delete;
  RemoteServer& operator=(const RemoteServer&) = delete;

  struct Answer {
    int status = 0;
    data::Map body;
    [[nodiscard]] bool is_refusal() const;
    /// `API error (404): pipeline not found: x`
    [[nodiscard]] Error refusal() const;
  };
  /// `body` is JSON. Errors: `unavailable` where asking again may help (no listener, no answer in time), else that
  /// something else answers there, that it wants another key, or that this program is to end.
  [[nodiscard]] Result<Answer> call(std::string_view method, std::string_view path, std::string_view body = {});
  /// The same, and a refusal is an error too.
  [[nodiscard]] Result<data::Map> ask(std::string_view method, std::string_view path, std::string_view body = {});
  /// GET of what is no JSON, and POST of it. They wait while the server says that it is asked too often.
  [[nodiscard]] Result<std::string> fetch(std::string_view path);
  [[nodiscard]] Result<void> upload(std::string_view path, std::string_view bytes);

  /// An answer that goes on: `take` gets what comes, and an empty text after each `pause` without anything; it returns false to end it. The result is an
  /// answer of status 200 when the stream has ended, or a refusal.
  [[nodiscard]] Result<Answer> follow(std::string_view path, std::chrono::milliseconds pause, const std::function<bool(std::string_view text)>& take);
  /// Waits before the next attempt to reach the server, longer each time until an answer has come. False: this program is to end.
  [[nodiscard]] bool wait_for_retry();

  /// For calls while this one follows something.
  [[nodiscard]] Result<std::unique_ptr<RemoteServer>> another() const;
  /// Another node of the same cluster, with the same credentials. It uses TLS if this one does.
  [[nodiscard]] Result<std::unique_ptr<RemoteServer>> at(std::string url) const;
  [[nodiscard]] const std::string& url() const;
  /// What answers there does so in another way than servers of programs do.
  [[nodiscard]] Error stranger(std::string_view detail = {}) const;

 private:
  struct Work;
  explicit RemoteServer(std::unique_ptr<Work> work);
  [[nodiscard]] Result<void> wait_for_reply();
  [[nodiscard]] Result<std::string> exchange_bytes(std::string_view method, std::string_view path,
                                                   std::string_view bytes);

  std::unique_ptr<Work> work_;
};

}  // namespace varpulis::app
