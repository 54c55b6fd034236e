#pragma once
// Passes the host's OAUTHBEARER tokens to one client of librdkafka.
#include <cstdint>
#include <string>
#include <string_view>

#include <librdkafka/rdkafka.h>

#include "base/mutex.h"
#include "clients/connector.h"

namespace varpulis::clients::kafka {

/// The library's refresh callback would run only while the client is polled, which an idle sink never is.
class TokenSubscription {
 public:
  /// Both arguments must outlive it.
  TokenSubscription(const varpulis_tokens& tokens, rd_kafka_t& client);
  ~TokenSubscription();
  TokenSubscription(const TokenSubscription&) = delete;
  TokenSubscription& operator=(const TokenSubscription&) = delete;

  /// Why the client has no unexpired token. Empty if it has one.
  [[nodiscard]] std::string why_missing();
  /// Requests another token after a failed authentication. Returns the message for the user, without the token.
  [[nodiscard]] std::string reject(std::string_view reason);

 private:
  void take(const varpulis_token& token);

  const varpulis_tokens& tokens_;
  rd_kafka_t& client_;
  Mutex mutex_;
  Secret token_ VARPULIS_GUARDED_BY(mutex_);
  std::int64_t expires_ms_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::string failure_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::clients::kafka
