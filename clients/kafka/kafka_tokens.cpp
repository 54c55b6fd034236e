#include "clients/kafka/kafka_tokens.h"

#include <array>
#include <chrono>
#include <vector>

namespace varpulis::clients::kafka {

TokenSubscription::TokenSubscription(const varpulis_tokens& tokens, rd_kafka_t& client)
    : tokens_(tokens), client_(client) {
  tokens_.subscribe(tokens_.from, this,
                    [](void* to, const varpulis_token* token) { static_cast<TokenSubscription*>(to)->take(*token); });
}

TokenSubscription::~TokenSubscription() { tokens_.unsubscribe(tokens_.from, this); }

void TokenSubscription::take(const varpulis_token& token) {
  std::vector<std::string> extensions;
  extensions.reserve(2 * token.extensions.count);
  for (const varpulis_setting& each : std::span(token.extensions.settings, token.extensions.count)) {
    extensions.emplace_back(view(each.name));
    extensions.emplace_back(view(each.value));
  }
  std::vector<const char*> pointers;
  pointers.reserve(extensions.size());
  for (const std::string& each : extensions) pointers.push_back(each.c_str());
  const Secret value(view(token.value));
  std::array<char, 256> unused{};  // the library's message can quote the token
  const bool is_set =
      !value.empty() && rd_kafka_oauthbearer_set_token(&client_, SecretCString(value).reveal().c_str(),
                                                       token.expires_ms, "varpulis", pointers.data(), pointers.size(),
                                                       unused.data(), unused.size()) == RD_KAFKA_RESP_ERR_NO_ERROR;
  const MutexLock lock(mutex_);
  failure_ = view(token.failure);
  if (!is_set) return;
  token_ = value;
  expires_ms_ = token.expires_ms;
}

std::string TokenSubscription::why_missing() {
  const MutexLock lock(mutex_);
  if (std::chrono::system_clock::now().time_since_epoch() < std::chrono::milliseconds(expires_ms_)) return {};
  if (!failure_.empty()) return failure_;
  return "the token has expired, and its successor has not arrived. Hint: check that its issuer responds promptly";
}

std::string TokenSubscription::reject(std::string_view reason) {
  if (std::string cause = why_missing(); !cause.empty()) return cause;
  tokens_.reject(tokens_.from);
  // A broker may quote a previous or truncated token, so this looks for the beginning, which tokens have in common.
  constexpr std::size_t prefix_bytes = 12;
  const MutexLock lock(mutex_);
  const std::size_t quoted =
      token_.empty() ? std::string_view::npos : reason.find(token_.reveal().substr(0, prefix_bytes));
  return "the broker did not accept the token: " + std::string(reason.substr(0, quoted)) +
         (quoted == std::string_view::npos ? "" : "***") + ". Hint: " + std::string(view(tokens_.rejection_hint));
}

}  // namespace varpulis::clients::kafka
