#pragma once
#include <string>
#include <tuple>
#include <vector>

#include "base/time.h"

namespace varpulis::hosting {

/// Of a backfill from the sources.
struct BackfillStatus {
  /// Sent between nodes by number.
  enum class State : std::uint8_t {
    none,
    waiting,  // for the pipeline to catch up with its sources
    reading,
    ready,  // for the reload that completes it
    complete,
    failed,
  };

  State state = State::none;
  std::string id = {};
  std::vector<std::string> streams = {};
  std::uint64_t events = 0, bad_records = 0;
  EventTime reached = EventTime::min();        // the latest event time
  EventTime missing_until = EventTime::min();  // once it is complete
  std::vector<std::string> notes = {};
  std::string error = {};

  static auto wire_members(auto& of) {
    return std::tie(of.state, of.id, of.streams, of.events, of.bad_records, of.reached, of.missing_until, of.notes,
                    of.error);
  }
};

}  // namespace varpulis::hosting
