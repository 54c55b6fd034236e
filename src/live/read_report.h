#pragma once
#include <string_view>
#include <vector>

#include "live/clock_guard.h"

namespace varpulis::live {

/// Consecutive events of one connector.
struct SourceRun {
  std::string_view connector;          // empty: the API
  std::uint64_t first = 0, count = 0;  // positions
};

/// An event that did not advance time.
struct SourceOutlier {
  std::string_view connector;  // empty: the API
  ClockGuard::Outlier event;
};

/// The events of a request that were dropped because of their keys.
struct Repeats {
  std::uint64_t events = 0;
  bool is_conflict = false;  // as in TakenKeys::Verdict
};

/// What one read has processed of one request.
struct RequestPart {
  std::uint64_t call = 0;          // the result of Intake::take()
  std::size_t begin = 0, end = 0;  // positions in the epoch
  std::uint64_t bad_records = 0;
  Repeats repeats = {};
};

struct RequestProgress {
  std::uint64_t read = 0;          // all events up to this number are processed
  std::vector<RequestPart> parts;  // of the last read, in order
};

}  // namespace varpulis::live
