#include "telemetry/topology.h"

#include <algorithm>
#include <map>

#include <nlohmann/json.hpp>

#include "live/route_plan.h"

namespace varpulis::telemetry {
namespace {

using Json = nlohmann::ordered_json;

class Topology {
 public:
  Topology(const plan::Plan& plan, const engine::Statistics& statistics) : plan_(plan), statistics_(statistics) {
    for (const plan::Stage& stage : plan.stages) nodes_of_streams_[stage.name] = add_stage(stage);
    for (const plan::Stage& stage : plan.stages) connect(stage);
    for (const sema::BoundSink& sink : plan.sinks) {
      if (sink.type != live::route_type) sinks_.push_back(add(sink.connector, "Sink", 0, sink.type, nullptr));
    }
  }
  Json take() { return {{"nodes", std::move(nodes_)}, {"edges", std::move(edges_)}, {"sources", std::move(sources_)}, {"sinks", std::move(sinks_)}}; }

 private:
  std::size_t add(std::string_view name, std::string_view type, std::size_t operators, std::string_view summary, const engine::StreamStatistics* numbers) {
    const std::uint64_t in = numbers == nullptr ? 0 : numbers->rows_in, out = numbers == nullptr ? 0 : numbers->rows_out;
    const std::size_t id = nodes_.size();
    nodes_.push_back({{"id", id},
                      {"name", name},
                      {"node_type", type},
                      {"operation_count", operators},
                      {"operation_summary", summary},
                      {"metrics", {{"events_received", in}, {"events_emitted", out}, {"events_filtered", in - std::min(in, out)}, {"processing_time_ns", 0}}}});
    return id;
  }
  std::size_t add_stage(const plan::Stage& stage) {
    const auto numbers = std::ranges::find(statistics_.streams, stage.name, &engine::StreamStatistics::name);
    const bool is_timer = std::ranges::any_of(plan_.timers, [&](const plan::Timer& timer) { return timer.stage == stage.rank; });
    const bool is_join = !stage.operators.empty() && stage.operators.front().name == "join";
    const std::string_view type = is_timer ? "Timer" : is_join ? "Join" : stage.is_merge ? "Merge" : "Stream";
    if (numbers == statistics_.streams.end()) return add(stage.name, type, stage.operators.size(), {}, nullptr);
    std::string summary;
    for (const engine::OperatorStatistics& each : numbers->operators) summary += fmt::format("{}{}", summary.empty() ? "" : " ", each.text);
    return add(stage.name, type, stage.operators.size(), summary, &*numbers);
  }
  void connect(const plan::Stage& stage) {
    const std::size_t to = nodes_of_streams_.at(stage.name);
    for (const plan::Input& input : stage.inputs) {
      const auto stream = nodes_of_streams_.find(input.type);
      const bool is_event = stream == nodes_of_streams_.end() || stream->second == to;
      const std::string_view type = stage.is_merge ? "MergeInput" : is_event ? "EventType" : "StreamOutput";
      edges_.push_back({{"from", is_event ? source(input.type) : stream->second}, {"to", to}, {"edge_type", type}, {"label", input.type}});
    }
  }
  std::size_t source(const std::string& type) {
    const auto [known, is_new] = nodes_of_types_.try_emplace(type, 0);
    if (is_new) {
      known->second = add(type, "Source", 0, "", nullptr);
      sources_.push_back(known->second);
    }
    return known->second;
  }

  const plan::Plan& plan_;
  const engine::Statistics& statistics_;
  std::map<std::string, std::size_t> nodes_of_streams_, nodes_of_types_;
  Json nodes_ = Json::array(), edges_ = Json::array(), sources_ = Json::array(), sinks_ = Json::array();
};

}  // namespace

Json topology(const plan::Plan& plan, const engine::Statistics& statistics) { return Topology(plan, statistics).take(); }

}  // namespace varpulis::telemetry
