#pragma once
// How often a client may try to sign in.
#include <cstdint>
#include <string_view>

#include "base/mutex.h"
#include "net/rate_limit.h"

namespace varpulis::server {

/// Slows password guessing: many passwords from one address, many addresses for one name, and all of them together,
/// since each check of a password costs a fifth of a second. Any thread.
class SignInAttempts {
 public:
  /// Zero: try it. Else try again after that time. `now` is that of Clock.
  [[nodiscard]] std::chrono::seconds take(std::string_view address, std::string_view name, std::int64_t now);

 private:
  Mutex mutex_;
  net::RateLimit by_address_ VARPULIS_GUARDED_BY(mutex_){{.per_second = 0.5, .burst = 30}};
  net::RateLimit by_name_ VARPULIS_GUARDED_BY(mutex_){{.per_second = 0.2, .burst = 10}};
  net::RateLimit all_ VARPULIS_GUARDED_BY(mutex_){{.per_second = 4, .burst = 40, .keys_max = 1}};
};

}  // namespace varpulis::server
