#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "catalog/split_port.h"

namespace varpulis::live {

/// What monitoring shows of one split.
struct SplitStatus {
  std::string name;  // empty: the connector as a whole
  catalog::SplitState state = catalog::SplitState::caught_up;
  std::optional<std::int64_t> event_time = std::nullopt;  // of its last processed event, ns since 1970
  std::optional<std::uint64_t> lag = std::nullopt;        // unread messages on the server
  std::uint64_t queued = 0;                               // events that wait in the merge
  std::int64_t blocking_ns = 0;                           // how long other splits have waited for it; 0: they do not
  bool is_wait_expired = false;                           // after `max_wait`, the others continue without it
};

}  // namespace varpulis::live
