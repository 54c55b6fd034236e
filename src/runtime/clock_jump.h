#pragma once
#include <optional>
#include <string>

#include "plan/event_keys.h"
#include "runtime/effect_buffer.h"

namespace varpulis::runtime {

/// Warns once about an event that moved the engine clock far ahead of the many events after it. This covers the input
/// for which arrival times cannot identify outliers: files, pipes and backlogs.
class ClockJump {
 public:
  /// The older events that confirm a jump. As many other positions refute it.
  static constexpr std::uint32_t evidence = 50;

  /// `plan` outlives it.
  explicit ClockJump(const plan::Plan& plan);
  /// An ordered epoch costs a look at its last positions.
  void look(const data::Epoch& epoch, EffectBuffer& effects);

 private:
  struct Jump {
    std::uint64_t position = 0;
    EventTime before, after;
    std::uint32_t older = 0, others = 0;
    std::shared_ptr<const std::string> type = nullptr;  // null until the end of its epoch
    data::Value key = {};
  };

  void look_at(const data::Epoch& epoch, std::uint32_t position, EffectBuffer& effects);
  void identify(const data::Epoch& epoch);
  void warn(const data::Epoch& epoch, const data::Rows& rows, std::size_t i, EffectBuffer& effects);

  const plan::Plan& plan_;
  plan::EventKeys keys_;
  bool is_done_;
  EventTime clock_ = EventTime::min();
  std::optional<Jump> jump_;
  std::vector<std::size_t> next_row_;  // by type of the epoch
};

}  // namespace varpulis::runtime
