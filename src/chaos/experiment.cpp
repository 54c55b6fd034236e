#include "chaos/experiment.h"

#include <algorithm>

#include "chaos/lots.h"
#include "chaos/rounds.h"

namespace varpulis::chaos {
namespace {

constexpr std::int64_t gaps_in_delay = 3;
constexpr double restarts_in_round = 5;              // about; with more, no state would ever grow
constexpr std::uint64_t events_in_rounds = 100'000;  // of all rounds together, unless the aim or rounds_min needs more
constexpr std::uint64_t rounds_min = 2, rounds_max = 10;

Disturbance disturbance_of(Fault fault, const Options& options, const Survey& calm) {
  const std::int64_t usual = calm.usual_gap > 0 ? round_duration(gaps_in_delay * calm.usual_gap) : ns_per_s;
  Disturbance made{
      .fault = fault, .share = options.share, .delay = options.delay.value_or(usual), .seed = options.seed};
  if (fault == Fault::restart)
    made.share = std::min(made.share, restarts_in_round / std::max(static_cast<double>(calm.events), 1.0));
  made.clock_field = options.clock_field;
  if (!options.clock_field.empty()) made.clocks = Disturbance::Clocks::by_field;
  else if (calm.types > 1) made.clocks = Disturbance::Clocks::by_type;
  return made;
}

}  // namespace

compare::Ignored ignored_under(Fault fault, compare::Ignored ignored) {
  ignored.time = fault == Fault::clocks;
  return ignored;
}

Result<Experiment> experiment(const whynot::Case& program, const compare::Setup& setup, const Options& options,
                              const compare::RunWatcher& watcher) {
  VARPULIS_TRY(const compare::Version version, compare::Version::of(program));
  Experiment found;
  const compare::Contender calm{.program = program, .version = version};
  Provenance provenance(calm, options.clock_field, options.seed);
  VARPULIS_TRY(found.calm, survey(calm, setup, options.clock_field, provenance, watcher));
  if (!options.clock_field.empty() && !found.calm.has_field)
    return Error(ErrorCode::not_found,
                 fmt::format("no event has the field `{}`. Hint: set --clock-key to a field that identifies the sender",
                             options.clock_field));
  VARPULIS_TRY(Aim traced, provenance.finish(setup));
  const auto aim = std::make_shared<const Aim>(std::move(traced));
  std::vector<Disturbance> disturbances;
  std::uint64_t wanted = events_in_rounds / std::max<std::uint64_t>(found.calm.events, 1);
  for (const Fault fault : options.faults) {
    disturbances.push_back(disturbance_of(fault, options, found.calm));
    disturbances.back().aim = aim;
    wanted = std::max(wanted, rounds_for_aim(disturbances.back()));
  }
  found.rounds = options.rounds.value_or(static_cast<std::uint32_t>(std::clamp(wanted, rounds_min, rounds_max)));
  for (Disturbance& disturbance : disturbances) {
    disturbance.rounds = found.rounds;
    const Rounds rounds{.program = program, .setup = setup, .disturbance = disturbance};
    VARPULIS_TRY(Finding finding, rounds.run(version.plan));
    if (!finding.alerts.alerts.empty()) VARPULIS_CHECK(advise(rounds, version, found.calm, finding));
    found.findings.push_back(std::move(finding));
  }
  return found;
}

}  // namespace varpulis::chaos
