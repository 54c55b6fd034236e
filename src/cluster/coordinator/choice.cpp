#include "cluster/coordinator/choice.h"

#include "cluster/releases.h"

namespace varpulis::cluster {
namespace {

std::size_t count_in(const std::map<std::string, View::Counts>& all, const std::string& owner,
                     const std::string& machine) {
  const auto counts = all.find(owner);
  if (counts == all.end()) return 0;
  const auto count = counts->second.find(machine);
  return count == counts->second.end() ? 0 : count->second;
}

}  // namespace

double Choice::load_of(const MachineView& machine, std::size_t programs) {
  return static_cast<double>(programs) / static_cast<double>(std::max<std::uint64_t>(machine.record->cores, 1));
}

const MachineView* Choice::best_for(const tenancy::Placement& placement, Strategy strategy,
                                    const std::string& release) {
  const bool is_task = tenancy::is_task(placement.program);
  if (const TaskSpread* const spread = is_task ? spread_of(tenancy::pipeline_of(placement.program)) : nullptr) {
    if (const MachineView* const member = spread->best_for(placement, release)) return member;
  }
  return best_of_all(placement, strategy, release);
}

const MachineView* Choice::best_of_all(const tenancy::Placement& placement, Strategy strategy,
                                       const std::string& release) {
  const bool is_task = tenancy::is_task(placement.program);
  if (is_task) strategy = Strategy::least_loaded;
  Kind kind{.is_replicated = placement.is_replicated,
            .affinity = placement.affinity,
            .release = release,
            .owner = strategy == Strategy::spread ? placement.owner : std::string(),
            .pipeline = std::string(is_task ? tenancy::pipeline_of(placement.program) : "")};
  const auto best = [&] {
    return strategy == Strategy::round_robin ? in_turn(kind, placement.turn) : lightest(kind, placement.machine);
  };
  const MachineView* const suited = best();
  return suited != nullptr || std::exchange(kind.affinity, {}).empty() ? suited : best();
}

void Choice::give(const tenancy::Placement& placement, const MachineView& target) {
  ++machines_[static_cast<std::size_t>(&target - machines_.data())].programs;
  if (view_.spread.contains(placement.owner)) ++given_[placement.owner][target.id()];
  if (!tenancy::is_task(placement.program)) return;
  const std::string pipeline(tenancy::pipeline_of(placement.program));
  ++given_tasks_[pipeline][target.id()];
  if (TaskSpread* const spread = spread_of(pipeline)) spread->assign(placement, target);
}

TaskSpread* Choice::spread_of(std::string_view pipeline) {
  const auto tasks = view_.independent.find(pipeline);
  if (tasks == view_.independent.end()) return nullptr;
  return &spreads_.try_emplace(tasks->first, tasks->second, machines_).first->second;
}

Choice::Candidates& Choice::candidates_of(const Kind& kind) {
  const auto [found, is_new] = candidates_.try_emplace(kind);
  for (std::size_t i = 0; is_new && i < machines_.size(); ++i) {
    const tenancy::Machine& machine = *machines_[i].record;
    if (!machines_[i].suits(kind.affinity) || is_later_release(kind.release, machine.release)) continue;
    if (!machines_[i].refusal(kind.is_replicated).empty()) continue;
    found->second.in_turn.push_back(i);
    found->second.lightest.push(burden_of(i, kind));
  }
  return found->second;
}

Choice::Burden Choice::burden_of(std::size_t machine, const Kind& kind) const {
  const MachineView& own = machines_[machine];
  return {count_in(view_.spread, kind.owner, own.id()) + count_in(given_, kind.owner, own.id()) +
              count_in(view_.tasks, kind.pipeline, own.id()) + count_in(given_tasks_, kind.pipeline, own.id()),
          load_of(own, own.programs + (looks_ahead_ ? 1 : 0)), own.programs, machine};
}

/// For new programs, which have no machine of their own.
const MachineView* Choice::in_turn(const Kind& kind, std::uint64_t turn) {
  std::vector<std::size_t>& able = candidates_of(kind).in_turn;
  const auto is_full = [&](std::size_t each) { return !machines_[each].refusal(kind.is_replicated).empty(); };
  if (!able.empty() && is_full(able[turn % able.size()])) std::erase_if(able, is_full);
  return able.empty() ? nullptr : &machines_[able[turn % able.size()]];
}

const MachineView* Choice::lightest(const Kind& kind, const std::string& but) {
  auto& queue = candidates_of(kind).lightest;
  std::optional<Burden> own;
  const MachineView* found = nullptr;
  while (found == nullptr && !queue.empty()) {
    const Burden known = queue.top();
    queue.pop();
    const MachineView& machine = machines_[std::get<3>(known)];
    if (!machine.refusal(kind.is_replicated).empty()) continue;
    const Burden now = burden_of(std::get<3>(known), kind);
    if (machine.id() == but) {
      own = now;
      continue;
    }
    queue.push(now);
    if (now == known) found = &machine;
  }
  if (own) queue.push(*own);
  return found;
}

}  // namespace varpulis::cluster
