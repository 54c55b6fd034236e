#pragma once
// The retry policy of all requests to AWS and to compatible services.
#include <chrono>
#include <cstdint>
#include <functional>
#include <string_view>

namespace varpulis::connect {

enum class AwsFault : std::uint8_t {
  none,
  transient,    // a network error, throttling or a server error
  credentials,  // they were rejected, and renewed ones may be accepted
  permanent,
};

/// Classifies an error response by its HTTP status and its error code, such as `SlowDown`.
[[nodiscard]] AwsFault classify_aws_error(int status, std::string_view code);

/// Exponential backoff with jitter. The default limits are those of connectors, whose threads report a failure and
/// call again until the pipeline stops.
struct AwsRetry {
  std::chrono::milliseconds budget{1'000};  // no attempt starts later than this after the first
  int attempts_min = 1;                     // made even if timeouts have used up the budget
  std::function<bool()> is_cancelled = {};  // polled; may be empty

  /// Calls `attempt` until it succeeds, fails permanently, reaches a limit or is cancelled; at least once.
  void run(const std::function<AwsFault()>& attempt) const;
  [[nodiscard]] bool cancelled() const { return is_cancelled && is_cancelled(); }
};

}  // namespace varpulis::connect
