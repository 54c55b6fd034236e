#pragma once
// In a partitioned pipeline, the streams of the merging task continue the timelines of the tasks.
#include <string>
#include <vector>

#include "runtime/chain/frontier.h"

namespace varpulis::runtime {

/// A deadline, with what orders it among those of other tasks.
struct TracedMoment {
  MomentId id = 0;
  Moment moment = {};
  std::uint32_t op = 0;
  std::int64_t first = 0;  // as in catalog::Deadline
  std::string first_text = {};
  catalog::ShardNotes::Turn turn = {};
};

struct ChainTrace {
  std::vector<TracedMoment> moments;       // in timeline order
  std::vector<FrontierHistory> frontiers;  // of the operators that hold rows in streams with timed readers, by rank
};

}  // namespace varpulis::runtime
