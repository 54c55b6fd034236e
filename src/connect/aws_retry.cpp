#include "connect/aws_retry.h"

#include <algorithm>
#include <thread>

#include "net/backoff.h"

namespace varpulis::connect {
namespace {

constexpr std::chrono::milliseconds aws_pause_min{100}, aws_pause_max{8'000}, aws_cancel_interval{20};
constexpr int aws_rejections_max = 3;

}  // namespace

AwsFault classify_aws_error(int status, std::string_view code) {
  const auto is_one_of = [code](std::initializer_list<std::string_view> codes) {
    return std::ranges::find(codes, code) != codes.end();
  };
  if (is_one_of({"ExpiredToken", "ExpiredTokenException", "TokenRefreshRequired", "InvalidToken", "InvalidAccessKeyId",
                 "InvalidClientTokenId", "UnrecognizedClientException", "InvalidIdentityToken", "SignatureDoesNotMatch",
                 "InvalidSignatureException"}))
    return AwsFault::credentials;
  // These can come with a status of 4xx, or even 200.
  if (is_one_of({"SlowDown", "InternalError", "ServiceUnavailable", "RequestTimeout", "OperationAborted", "BadDigest",
                 "Throttling", "ThrottlingException", "ProvisionedThroughputExceededException",
                 "LimitExceededException", "KMSThrottlingException", "IDPCommunicationError"}))
    return AwsFault::transient;
  constexpr int timed_out = 408, too_many = 429, server_error = 500, not_implemented = 501;
  const bool is_transient =
      status == timed_out || status == too_many || (status >= server_error && status != not_implemented);
  return is_transient ? AwsFault::transient : AwsFault::permanent;
}

void AwsRetry::run(const std::function<AwsFault()>& attempt) const {
  using std::chrono::steady_clock;
  const steady_clock::time_point deadline = steady_clock::now() + budget;
  std::optional<net::Backoff> backoff;
  for (int attempts = 1, rejections = 0;; ++attempts) {
    const AwsFault fault = attempt();
    if (fault == AwsFault::none || fault == AwsFault::permanent) return;
    if (fault == AwsFault::credentials && ++rejections == aws_rejections_max) return;
    if (!backoff) backoff.emplace(aws_pause_min, aws_pause_max);
    const steady_clock::time_point next = steady_clock::now() + backoff->next();
    if (next > deadline && attempts >= attempts_min) return;
    while (!cancelled() && steady_clock::now() < next) std::this_thread::sleep_for(aws_cancel_interval);
    if (cancelled()) return;
  }
}

}  // namespace varpulis::connect
