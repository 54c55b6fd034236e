#include "hosting/memory_pressure.h"

#include <algorithm>
#include <utility>

#include "engine/engine.h"

namespace varpulis::hosting {

LargestStream StreamGrowth::observe(const engine::Statistics& statistics, std::int64_t now) {
  constexpr std::int64_t minute_ns = 60 * ns_per_s;
  if (statistics.streams.empty()) return {};
  if (!newer_ || now - newer_->time >= minute_ns) {
    older_ = std::move(newer_);
    newer_ = Observation{.time = now, .bytes = {}};
    for (const engine::StreamStatistics& stream : statistics.streams) {
      if (stream.state.bytes > 0) newer_->bytes.emplace(stream.name, stream.state.bytes);
    }
  }
  const engine::StreamStatistics& largest =
      *std::ranges::max_element(statistics.streams, {}, [](const auto& each) { return each.state.bytes; });
  const Observation& base = older_ ? *older_ : *newer_;
  const auto before = base.bytes.find(largest.name);
  const auto growth =
      static_cast<std::int64_t>(largest.state.bytes - (before == base.bytes.end() ? 0 : before->second));
  const std::int64_t elapsed_ms = std::max(now - base.time, ns_per_s) / ns_per_ms;
  return {.name = largest.name,
          .bytes = largest.state.bytes,
          .growth_bytes_per_minute = growth * (minute_ns / ns_per_ms) / elapsed_ms};
}

}  // namespace varpulis::hosting
