#pragma once
// What the health model remembers of a pipeline across restarts. It is stored, so new members go last.
#include <map>
#include <string>
#include <tuple>

#include "server/health/eviction_watch.h"
#include "server/health/silence_watch.h"

namespace varpulis::server {

struct PipelineHistory {
  SilenceWatch silence;
  EvictionWatch evictions;

  static auto wire_members(auto& of) { return std::tie(of.silence, of.evictions); }
};
using PipelineHistories = std::map<std::string, PipelineHistory>;  // by pipeline id

}  // namespace varpulis::server
