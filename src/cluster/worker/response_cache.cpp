#include "cluster/worker/response_cache.h"

namespace varpulis::cluster {
namespace {

std::size_t cached_response_bytes(const hosting::Taken& taken) {
  constexpr std::size_t cache_entry_overhead = 256;
  return cache_entry_overhead + taken.results.size();
}

}  // namespace

hosting::Taken ResponseCache::response_for(const std::string& delivery, hosting::Taken taken) {
  const MutexLock lock(mutex_);
  if (const auto first = responses_.find(delivery); first != responses_.end()) {
    if (taken.repeated > 0) return first->second;
    return taken;
  }
  // One large response must not evict all others.
  if (cached_response_bytes(taken) > bytes_max_ / 2) return taken;
  bytes_ += cached_response_bytes(taken);
  responses_.emplace(delivery, taken);
  order_.push_back(delivery);
  for (; bytes_ > bytes_max_; order_.pop_front()) {
    const auto oldest = responses_.find(order_.front());
    bytes_ -= cached_response_bytes(oldest->second);
    responses_.erase(oldest);
  }
  return taken;
}

}  // namespace varpulis::cluster
