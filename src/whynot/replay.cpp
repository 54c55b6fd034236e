#include "whynot/replay.h"

#include <algorithm>

#include "engine/epoch_size.h"
#include "whynot/entrance.h"
#include "whynot/thinned_input.h"

namespace varpulis::whynot {
namespace {

constexpr std::size_t batch_size = 2048;

bool records_subsets(const plan::Plan& plan) {
  return std::ranges::any_of(plan.stages, [](const plan::Stage& stage) {
    const catalog::PatternPtr pattern = pattern_of(stage);
    return pattern && pattern->records_matches && pattern->mode == catalog::EmissionMode::subsets;
  });
}

/// Counts the matches that one event gives, at most.
class Counting final : public Spectator {
 public:
  bool before(const data::Epoch&) override {
    count_ = 0;
    return true;
  }
  void match(const catalog::MatchRecord&) override { most_ = std::max(most_, ++count_); }
  [[nodiscard]] std::uint64_t most() const { return most_; }

 private:
  std::uint64_t count_ = 0, most_ = 1;
};

Result<void> replay(const Case& of, std::shared_ptr<const plan::Plan> plan, Spectator& spectator, ThinnedInput input,
                    std::uint64_t matches_max) {
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, of.open_events(*plan));
  // Matches are told of when their epoch is over, and the spectator can put an end to it only then.
  const std::size_t events_max = std::min(engine::epoch_events_max(*plan), batch_size);
  engine::EngineOptions options;
  options.stage_observer = &spectator;
  options.pattern_observer = spectator.pattern_observer();
  options.matches_max = matches_max;
  engine::Engine engine(std::move(plan), options, spectator);
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  data::Epoch epoch;  // spectators look back at the last one when the input has ended
  for (bool goes_on = true; goes_on;) {
    VARPULIS_TRY(const bool more, reader->read(builder, events_max));
    if (!more) {
      engine.finish();
      break;
    }
    if (builder.positions() == 0) continue;
    epoch = builder.finish();
    input.apply(epoch);
    goes_on = spectator.before(epoch);
    if (goes_on) engine.feed(epoch);
  }
  spectator.ended(engine.statistics(), matches_max);
  return {};
}

}  // namespace

Result<void> replay(const Case& of, std::shared_ptr<const plan::Plan> plan, Spectator& spectator,
                    const std::set<std::uint64_t>& removed) {
  std::uint64_t matches_max = engine::EngineOptions().matches_max;
  if (records_subsets(*plan)) {
    // Each run that an event completes has subsets of its own, and there can be thousands.
    constexpr std::uint64_t of_event_max = 100'000, of_run_min = 64;
    Counting runs;
    VARPULIS_CHECK(replay(of, plan, runs, ThinnedInput(removed), 1));
    matches_max = std::clamp(of_event_max / runs.most(), of_run_min, matches_max);
  }
  return replay(of, std::move(plan), spectator, ThinnedInput(removed), matches_max);
}

Result<std::optional<EventTime>> first_time(const Case& of, const plan::Plan& plan) {
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, of.open_events(plan));
  const data::Projection nothing;
  data::EpochBuilder builder(nothing);
  VARPULIS_TRY(const bool more, reader->read(builder, 1));
  if (!more || builder.positions() == 0) return std::optional<EventTime>();
  const data::Epoch epoch = builder.finish();
  return std::optional(EventTime{epoch.clock[0]});
}

}  // namespace varpulis::whynot
