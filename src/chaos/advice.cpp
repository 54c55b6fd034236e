#include "chaos/rounds.h"

#include <algorithm>
#include <numeric>

namespace varpulis::chaos {
namespace {

using Counts = std::map<std::string, std::uint64_t>;  // of alerts, by type
using RemedyMaker = std::function<Remedy(const Stages& stages)>;

Counts counts_of(const compare::Difference& difference) {
  Counts counts;
  for (const compare::Differing& each : difference.alerts) ++counts[each.alert().type];
  return counts;
}

/// Smaller is better.
std::pair<std::uint64_t, std::uint64_t> rank_of(const Advice& advice) {
  return {advice.remaining,
          std::accumulate(advice.without_fault.begin(), advice.without_fault.end(), std::uint64_t{0})};
}

std::vector<RemedyMaker> remedies_for(const Disturbance& disturbance, const compare::Version& version,
                                      const Survey& calm) {
  const std::int64_t delay = disturbance.delay;
  // Events that are late in the input become later still.
  const std::int64_t longer = calm.disorder > 0 ? round_duration(calm.disorder + delay) : delay;
  std::vector<RemedyMaker> makers;
  const auto add = [&](Remedy (*make)(const compare::Version&, const Stages&, std::int64_t), std::int64_t ns) {
    makers.emplace_back([&version, make, ns](const Stages& stages) { return make(version, stages, ns); });
  };
  if (disturbance.fault == Fault::doubled) add(&with_distinct, longer);
  if (disturbance.fault == Fault::clocks) add(&with_more_time, delay);
  if (disturbance.fault == Fault::late || disturbance.fault == Fault::reordered || disturbance.fault == Fault::clocks) {
    add(&with_watermark, delay);
    if (longer > delay) add(&with_watermark, longer);
  }
  return makers;
}

class Adviser {
 public:
  Adviser(const Rounds& rounds, const compare::Version& version, Finding& finding)
      : rounds_(rounds), version_(version), finding_(finding), before_(counts_of(finding.alerts)) {}

  Result<void> consider(const RemedyMaker& make) {
    std::set<std::string> types;
    for (const auto& [type, count] : before_) {
      const Remedy remedy = make(stages_of({type}));
      if (!remedy.edits.empty() && compare::edited_plan(rounds_.program, version_, remedy.edits)) types.insert(type);
    }
    // Each time without the types that it has not helped, until it helps all that are left.
    while (!types.empty()) {
      const Remedy remedy = make(stages_of(types));
      const std::shared_ptr<const plan::Plan> plan = compare::edited_plan(rounds_.program, version_, remedy.edits);
      if (!plan) return {};
      VARPULIS_TRY(const Finding with, rounds_.run(plan));
      Counts after = counts_of(with.alerts);
      Advice advice{.suggestions = remedy.suggestions, .remaining = with.alerts.alerts.size()};
      if (std::erase_if(types, [&](const std::string& type) { return 2 * after[type] > before_.at(type); }) == 0)
        return offer(std::move(advice), remedy, plan);
      if (types.empty()) finding_.tried.push_back(std::move(advice));
    }
    return {};
  }

 private:
  [[nodiscard]] Stages stages_of(const std::set<std::string>& types) const {
    Stages stages;
    for (const std::string& type : types) stages.merge(compare::stages_behind(*version_.plan, type));
    return stages;
  }

  Result<void> offer(Advice advice, const Remedy& remedy, const std::shared_ptr<const plan::Plan>& plan) {
    VARPULIS_TRY(const auto as_it_is, compare::Run::open(rounds_.setup, rounds_.program, version_.plan));
    VARPULIS_TRY(const auto with_remedy, compare::Run::open(rounds_.setup, rounds_.program, plan));
    VARPULIS_TRY(const compare::Difference own, compare::difference(*as_it_is, *with_remedy, rounds_.setup.ignored));
    for (const compare::Fate fate : compare::fates)
      advice.without_fault[static_cast<std::size_t>(fate)] = own.count(fate);
    if (std::ranges::all_of(remedy.edits, [](const whynot::Edit& edit) { return edit.at.file == 0; }))
      advice.program = whynot::compile(rounds_.program, &version_.written, remedy.edits).sources.text(0);
    if (!finding_.advice || rank_of(advice) < rank_of(*finding_.advice)) finding_.advice = std::move(advice);
    return {};
  }

  const Rounds& rounds_;
  const compare::Version& version_;
  Finding& finding_;
  const Counts before_;
};

}  // namespace

Result<void> advise(const Rounds& rounds, const compare::Version& version, const Survey& calm, Finding& finding) {
  if (rounds.disturbance.fault == Fault::restart) {
    Rounds with_checkpoints = rounds;
    with_checkpoints.disturbance.keeps_state = true;
    VARPULIS_TRY(const Finding with, with_checkpoints.run(version.plan));
    finding.advice = Advice{.remaining = with.alerts.alerts.size()};
    return {};
  }
  finding.has_sql = !version.plan->sql.tables.empty();
  Adviser adviser(rounds, version, finding);
  for (const RemedyMaker& make : remedies_for(rounds.disturbance, version, calm)) {
    VARPULIS_CHECK(adviser.consider(make));
    if (finding.advice && finding.advice->remaining == 0) break;
  }
  return {};
}

}  // namespace varpulis::chaos
