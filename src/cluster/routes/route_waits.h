#pragma once
// Deadlock detection for diamonds. A receiver pauses one route while it waits for another, whose rows depend on the
// sender that this pause has blocked. Heartbeats therefore pass the ids of full routes downstream.

#include <map>
#include <string>
#include <vector>

#include "base/mutex.h"

namespace varpulis::cluster {

class RouteEnd;

[[nodiscard]] std::string route_id(std::string_view sender, std::string_view receiver);
[[nodiscard]] std::string_view sender_of_route(std::string_view id);
[[nodiscard]] std::string_view receiver_of_route(std::string_view id);

/// The full routes that block the pipelines of this process, directly or upstream. Thread-safe.
class RouteWaits {
 public:
  /// Replaces what one end of the pipeline has reported. An end reports no routes before it is destroyed.
  void report(const RouteEnd& end, std::string_view pipeline, std::vector<std::string> routes);
  /// Sorted and unique.
  [[nodiscard]] std::vector<std::string> blocking(std::string_view pipeline) const;

 private:
  struct Report {
    std::string pipeline;
    std::vector<std::string> routes;
  };
  mutable Mutex mutex_;
  std::map<const RouteEnd*, Report> reports_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
