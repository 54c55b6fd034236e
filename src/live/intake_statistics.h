#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "live/split_status.h"

namespace varpulis::live {

struct IntakeStatistics {
  struct Connector {
    std::string name;  // empty: the API
    std::uint64_t messages = 0;
    std::int64_t last_message = 0;     // its arrival, in ns since 1970; 0: none
    std::optional<bool> is_connected;  // none: the source has no connection
    std::int64_t since = 0;            // ns since 1970
    std::uint64_t bad_records = 0;
    std::uint64_t waiting = 0;                                    // accepted messages that are not processed yet
    std::map<std::string, std::uint64_t, std::less<>> lags = {};  // by part: unread messages on the server
    std::vector<SplitStatus> splits = {};
    std::uint64_t waits_expired = 0;  // times that the merge stopped waiting for it after `max_wait`
    std::uint64_t overflows = 0;      // times that its events left the merge early, because it cannot be paused
  };
  std::vector<Connector> connectors;
  std::uint64_t waiting_bytes = 0;  // of the waiting messages
  std::int64_t behind_ns = 0;       // since the arrival of the next message to be processed
};

}  // namespace varpulis::live
