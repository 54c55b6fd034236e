#pragma once
// The recent responses to forwarded requests. If one is lost on its way back, the sender's retry gets it again.
#include <deque>
#include <string>
#include <unordered_map>

#include "base/mutex.h"
#include "hosting/worker_values.h"

namespace varpulis::cluster {

/// Evicts the oldest responses first. Thread-safe.
class ResponseCache {
 public:
  explicit ResponseCache(std::size_t bytes_max = std::size_t{8} << 20U) : bytes_max_(bytes_max) {}

  /// Returns the response to send for one attempt of `delivery` (see TakeCall): that of the first attempt if the
  /// pipeline has recognized a repetition, and otherwise `taken`.
  [[nodiscard]] hosting::Taken response_for(const std::string& delivery, hosting::Taken taken);

 private:
  const std::size_t bytes_max_;
  Mutex mutex_;
  std::unordered_map<std::string, hosting::Taken> responses_ VARPULIS_GUARDED_BY(mutex_);  // by delivery
  std::deque<std::string> order_ VARPULIS_GUARDED_BY(mutex_);                              // the oldest first
  std::size_t bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
};

}  // namespace varpulis::cluster
