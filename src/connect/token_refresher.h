#pragma once
// Keeps a bearer token current for the clients of one source or sink.
#include <chrono>
#include <condition_variable>
#include <functional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "base/mutex.h"
#include "base/result.h"
#include "base/secret.h"
#include "client/connector_abi.h"

namespace varpulis::connect {

struct BearerToken {
  Secret value;
  std::chrono::system_clock::time_point expires_at, renew_at;
};

struct TokenIssuer {
  /// One attempt. It may block, and should then poll `is_cancelled`. Errors contain no secret.
  std::function<Result<BearerToken>(const std::function<bool()>& is_cancelled)> issue;
  std::string name;            // for messages: "an OAuth token from login.example.com:443"
  std::string rejection_hint;  // what to check if a server rejects a token
  std::vector<std::pair<std::string, std::string>> extensions = {};  // sent with each token (RFC 7628)
};

/// Has its own thread, so renewal does not depend on the activity of the pipeline. The thread starts with the first
/// subscriber. Thread-safe.
class TokenRefresher {
 public:
  explicit TokenRefresher(TokenIssuer issuer);
  /// All subscriptions must have ended.
  ~TokenRefresher();
  TokenRefresher(const TokenRefresher&) = delete;
  TokenRefresher& operator=(const TokenRefresher&) = delete;

  [[nodiscard]] const varpulis_tokens* table() const { return &table_; }
  /// Waits for the outcome of the first attempt.
  [[nodiscard]] Result<void> wait_for_token();
  /// Messages for the operator since the last call: a renewal has failed, or works again.
  [[nodiscard]] std::vector<std::string> take_notes();

 private:
  struct Subscriber {
    void* to;
    varpulis_take_token take;
  };

  void start() VARPULIS_REQUIRES(mutex_);
  void subscribe(Subscriber subscriber);
  void unsubscribe(const void* to);
  void reject();
  void work();
  void publish(Result<BearerToken> outcome) VARPULIS_REQUIRES(mutex_);
  void send(Subscriber subscriber) const VARPULIS_REQUIRES(mutex_);

  const TokenIssuer issuer_;
  std::vector<varpulis_setting> extensions_;
  const varpulis_tokens table_;

  Mutex mutex_;
  std::condition_variable changed_;
  std::vector<Subscriber> subscribers_ VARPULIS_GUARDED_BY(mutex_);
  BearerToken token_ VARPULIS_GUARDED_BY(mutex_);
  std::string failure_ VARPULIS_GUARDED_BY(mutex_);  // of the last attempt
  std::vector<std::string> notes_ VARPULIS_GUARDED_BY(mutex_);
  bool has_attempted_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool is_rejected_ VARPULIS_GUARDED_BY(mutex_) = false;  // token_, by a server
  bool is_stopped_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace varpulis::connect
