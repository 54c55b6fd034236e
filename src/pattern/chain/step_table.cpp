#include "pattern/chain/step_table.h"

#include <algorithm>
#include <bit>

namespace varpulis::pattern {

StepTable::StepTable(const Rules& rules) {
  for (std::uint32_t step = 0; step < steps_max; ++step) {
    if (step != idle && step + 1 >= rules.steps.size()) continue;
    for (std::uint32_t order = 0; order < orders; ++order) {
      for (std::uint32_t items = 0; items < item_sets; ++items) {
        moves_[(step * orders + order) * item_sets + items] = move_of(rules, step, order, items);
      }
    }
  }
}

/// What OneRunMatcher::take() does.
StepTable::Move StepTable::move_of(const Rules& rules, std::uint32_t step, std::uint32_t order, std::uint32_t items) {
  const auto taken_by = [](std::uint32_t taker) {
    return Move{.step = static_cast<std::uint8_t>(taker), .taker = static_cast<std::uint8_t>(taker), .takes = -1};
  };
  const auto fits = [&](std::uint32_t of_step, std::uint32_t accepted) {
    return (items >> of_step & accepted >> order & 1U) != 0;
  };
  const bool may_open = (items & 1U) != 0;
  bool completes = false;
  if (step != idle) {
    completes = fits(step + 1, rules.steps[step + 1].at_first);
    if (completes && step + 2 < rules.steps.size()) return taken_by(step + 1);
    if (!completes && fits(step, rules.steps[step].behind_another)) {
      Move again = taken_by(step);
      again.repeats = -1;
      return again;
    }
    const bool ends = completes || rules.strict || (rules.replaces_first && step == 0 && may_open);
    if (!ends) return {.step = static_cast<std::uint8_t>(step)};
  }
  const bool opens = may_open && !(completes && rules.single);
  Move move = opens ? taken_by(0) : Move();
  move.completes = completes ? 1 : 0;
  move.opened = static_cast<std::int8_t>((opens ? 1 : 0) - (step != idle ? 1 : 0));
  return move;
}

template <typename Number>
void StepTable::walk(const Input& input, Run* runs, Output& output) const {
  const auto [begin, end, items, numbers, run_of] = input;
  output.events.resize(end - begin);
  output.paths.resize(end - begin);
  std::uint32_t* const events = output.events.data();
  Path* const paths = output.paths.data();
  std::size_t matches = 0;
  std::int64_t live = output.live, most = 0;
  for (std::uint32_t event = begin; event < end; ++event) {
    Run& run = runs[run_of[event]];
    const std::uint64_t word = numbers[event], word_before = run.number;
    const auto own = std::bit_cast<Number>(word), other = std::bit_cast<Number>(word_before);
    const std::uint32_t order = static_cast<std::uint32_t>(own < other) + 2 * static_cast<std::uint32_t>(own > other);
    const Move& move = moves_[(run.step * orders + order) * item_sets + items[event] % item_sets];
    // Each event writes a match, which counts if it is one.
    events[matches] = event;
    paths[matches] = run.path;
    matches += move.completes;
    const std::size_t taker = move.taker;
    run.path.last[taker] = event;
    run.path.events[taker] = (run.path.events[taker] & static_cast<std::uint32_t>(move.repeats)) + 1;
    run.number = word_before ^ ((word ^ word_before) & static_cast<std::uint64_t>(move.takes));
    run.step = move.step;
    live += move.opened;
    most = std::max(most, live);
  }
  output.events.resize(matches);
  output.paths.resize(matches);
  output.live = static_cast<std::uint32_t>(live);
  output.most = static_cast<std::uint32_t>(most);
}

template void StepTable::walk<std::int64_t>(const Input&, Run*, Output&) const;
template void StepTable::walk<double>(const Input&, Run*, Output&) const;

}  // namespace varpulis::pattern
