#include "hosting/forwarded_request.h"

namespace varpulis::hosting {

ForwardedRequest ForwardedRequest::of(const std::vector<std::string_view>& events, const live::RequestKeys& keys) {
  ForwardedRequest request{.key = std::string(keys.request), .events = {events.begin(), events.end()}, .ids = {}};
  if (!keys.events.empty()) request.ids.resize(events.size());
  for (const auto& [event, id] : keys.events) request.ids[event] = id;
  return request;
}

live::RequestKeys ForwardedRequest::keys() const {
  live::RequestKeys found{.request = key};
  for (std::size_t i = 0; i < std::min(ids.size(), events.size()); ++i) {
    if (!ids[i].empty()) found.events.push_back({.event = i, .id = ids[i]});
  }
  return found;
}

std::size_t ForwardedRequest::size() const {
  std::size_t bytes = sizeof(*this) + key.size();
  for (const auto* const texts : {&events, &ids}) {
    for (const std::string& text : *texts) bytes += sizeof(std::string) + text.size();
  }
  return bytes;
}

}  // namespace varpulis::hosting
