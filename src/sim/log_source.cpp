#include "sim/log_source.h"

#include "catalog/split_port.h"
#include "client/task_share.h"
#include "data/text.h"
#include "sim/process.h"

namespace varpulis::sim {
namespace {

class LogSource final : public catalog::Source {
 public:
  LogSource(World& world, const PartitionedLog& log, client::TaskShare share) : world_(world), log_(log) {
    for (std::size_t i = 0; i < log.size(); ++i) {
      if (share.includes(static_cast<std::int64_t>(i))) offsets_[i] = 0;
    }
  }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    for (const catalog::SourcePlace& place : places) offsets_.at(std::stoul(place.part)) = std::stoul(place.text);
    port.splits().expect_rounds();
    poll_later(world_.timeline().running_process(), port);
    return {};
  }
  void resume() override { has_room_ = true; }
  void confirm(std::uint64_t /*number*/) override {}

 private:
  void poll_later(Process& process, catalog::SourcePort& port) {
    process.after(world_.about(100 * ns_per_ms, 400 * ns_per_ms),
                  [this, &process, &port, alive = std::weak_ptr(alive_)] {
                    if (alive.expired() || process.is_dead()) return;
                    poll(port);
                    poll_later(process, port);
                  });
  }

  /// Fetches are small, so the partitions of a backlog arrive out of time order.
  void poll(catalog::SourcePort& port) {
    using enum catalog::SplitState;
    catalog::SplitPort& splits = port.splits();
    if (splits.begin_round()) {
      for (const auto& [partition, offset] : offsets_) splits.set_state(std::to_string(partition), behind);
    }
    for (auto& [partition, offset] : offsets_) {
      const std::string name = std::to_string(partition);
      if (splits.is_paused(name)) continue;
      const std::vector<std::string>& messages = log_[partition];
      std::vector<catalog::SourceMessage> batch;
      for (auto left = 1 + world_.below(4); has_room_ && left > 0 && offset < messages.size(); --left)
        batch.push_back({.payload = messages[offset++], .topic = "events"});
      if (!batch.empty()) has_room_ = port.take(batch, {.part = name, .text = std::to_string(offset)});
      splits.set_state(name, offset < messages.size() ? behind : caught_up);
    }
    port.set_connected(true);
    splits.end_round(true);
  }

  World& world_;
  const PartitionedLog& log_;
  std::map<std::size_t, std::size_t> offsets_;  // by partition
  bool has_room_ = true;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>();  // timers cannot be canceled
};

}  // namespace

std::unique_ptr<catalog::Source> open_log_source(World& world, const PartitionedLog& log,
                                                 const catalog::ConnectorSettings& settings) {
  const data::Value* const share = settings.find(client::TaskShare::setting);
  return std::make_unique<LogSource>(world, log,
                                     client::TaskShare::parse(share == nullptr ? "" : data::display(*share)));
}

}  // namespace varpulis::sim
