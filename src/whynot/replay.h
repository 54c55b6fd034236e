#pragma once
#include <set>

#include "engine/silent_sink.h"
#include "whynot/setting.h"

namespace varpulis::whynot {

/// An observer while a program runs over the input.
class Spectator : public engine::SilentSink, public runtime::StageObserver {
 public:
  /// An epoch is about to run; false: that is enough.
  virtual bool before(const data::Epoch& epoch) = 0;
  [[nodiscard]] virtual catalog::PatternObserver* pattern_observer() { return nullptr; }
  /// After the pass. `matches_max`: EngineOptions::matches_max, which is smaller where events complete very many runs under `.subsets()`.
  virtual void ended(const engine::Statistics& /*statistics*/, std::uint64_t /*matches_max*/) {}

  void write(std::size_t, const data::Rows&, std::size_t, std::size_t) final {}
  void stage_entered(std::string_view, const data::Rows&) override {}
  void operator_ran(std::string_view, std::string_view, std::size_t, std::size_t) override {}
};

/// One pass over the input from its beginning. Events of types that the program does not read have rows too, so that they can be looked at.
/// The end of the input is told to the program unless before() has stopped it. `removed`: positions of events to omit.
[[nodiscard]] Result<void> replay(const Case& of, std::shared_ptr<const plan::Plan> plan, Spectator& spectator,
                                  const std::set<std::uint64_t>& removed = {});

/// The time of the first event; none in an empty input.
[[nodiscard]] Result<std::optional<EventTime>> first_time(const Case& of, const plan::Plan& plan);

}  // namespace varpulis::whynot
