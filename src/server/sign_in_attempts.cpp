#include "server/sign_in_attempts.h"

#include "tenancy/limits.h"

namespace varpulis::server {

std::chrono::seconds SignInAttempts::take(std::string_view address, std::string_view name, std::int64_t now) {
  const net::RateLimit::Time time{std::chrono::duration_cast<net::RateLimit::Time::duration>(std::chrono::nanoseconds(now))};
  const MutexLock lock(mutex_);
  // A client held back by its address does not make others wait.
  if (const std::chrono::seconds wait = by_address_.take(net::rate_key(address), time); wait.count() > 0) return wait;
  // No user has a longer name.
  if (const std::chrono::seconds wait = by_name_.take(name.substr(0, tenancy::name_bytes_max), time); wait.count() > 0) return wait;
  return all_.take({}, time);
}

}  // namespace varpulis::server
