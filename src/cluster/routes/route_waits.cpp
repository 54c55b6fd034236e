#include "cluster/routes/route_waits.h"

#include <set>

namespace varpulis::cluster {

std::string route_id(std::string_view sender, std::string_view receiver) {
  return std::string(sender).append(" to ").append(receiver);
}

std::string_view sender_of_route(std::string_view id) { return id.substr(0, id.find(' ')); }

std::string_view receiver_of_route(std::string_view id) { return id.substr(id.rfind(' ') + 1); }

void RouteWaits::report(const RouteEnd& end, std::string_view pipeline, std::vector<std::string> routes) {
  const MutexLock lock(mutex_);
  if (routes.empty()) reports_.erase(&end);
  else reports_[&end] = {.pipeline = std::string(pipeline), .routes = std::move(routes)};
}

std::vector<std::string> RouteWaits::blocking(std::string_view pipeline) const {
  const MutexLock lock(mutex_);
  std::set<std::string> routes;
  for (const auto& [end, each] : reports_) {
    if (each.pipeline == pipeline) routes.insert(each.routes.begin(), each.routes.end());
  }
  return {routes.begin(), routes.end()};
}

}  // namespace varpulis::cluster
