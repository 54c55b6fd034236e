#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "live/request_keys.h"

namespace varpulis::hosting {

/// The events of a client's request, on their way to where the pipeline is now.
struct ForwardedRequest {
  std::string key;
  std::vector<std::string> events;
  std::vector<std::string> ids;  // one for each event, or none at all; empty: it has none

  [[nodiscard]] static ForwardedRequest of(const std::vector<std::string_view>& events, const live::RequestKeys& keys);
  /// These point into the request.
  [[nodiscard]] std::vector<std::string_view> event_views() const { return {events.begin(), events.end()}; }
  [[nodiscard]] live::RequestKeys keys() const;
  [[nodiscard]] std::size_t size() const;
};

}  // namespace varpulis::hosting
