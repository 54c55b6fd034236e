#pragma once
// How close a pipeline is to a memory limit that would stop it.
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

namespace varpulis::engine {
struct Statistics;
}

namespace varpulis::hosting {

/// For a shuffle pipeline, whose merging task needs memory for the state of all tasks.
inline constexpr std::string_view shuffle_memory_remedy =
    "deploy a new pipeline with `--partition-mode independent`, where each task has its own memory limit";

struct LargestStream {
  std::string name = {};
  std::uint64_t bytes = 0;
  std::int64_t growth_bytes_per_minute = 0;

  static auto wire_members(auto& of) { return std::tie(of.name, of.bytes, of.growth_bytes_per_minute); }
};

struct MemoryPressure {
  enum class Scope : std::uint8_t { pipeline, tenant, server };

  Scope scope = Scope::pipeline;
  std::uint64_t used_bytes = 0, limit_bytes = 0;  // of the scope; above the limit, the pipeline is stopped
  LargestStream stream = {};
  bool is_shuffled = false;
  std::string task = {};  // the name of the stateful task that is measured; empty: the whole pipeline

  [[nodiscard]] double ratio() const { return static_cast<double>(used_bytes) / static_cast<double>(limit_bytes); }
  static auto wire_members(auto& of) {
    return std::tie(of.scope, of.used_bytes, of.limit_bytes, of.stream, of.is_shuffled, of.task);
  }
};

/// Measures growth against an observation that is at least a minute old, or else the first one.
class StreamGrowth {
 public:
  [[nodiscard]] LargestStream observe(const engine::Statistics& statistics, std::int64_t now);

 private:
  struct Observation {
    std::int64_t time;
    std::map<std::string, std::uint64_t> bytes;  // of the streams that have state
  };
  std::optional<Observation> older_, newer_;
};

}  // namespace varpulis::hosting
