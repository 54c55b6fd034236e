#include "rowpattern/progress.h"

#include <algorithm>

namespace varpulis::rowpattern {

Progress::Progress(const Program& program) : program_(program), remaining_(program.instructions.size(), UINT32_MAX) {
  using Op = Instruction::Op;
  remaining_.back() = 0;
  // One pass is enough: another iteration of a loop never shortens a path.
  for (std::size_t at = remaining_.size() - 1; at-- > 0;) {
    const Instruction& each = program.instructions[at];
    if (each.op == Op::split) remaining_[at] = std::min(remaining_[each.operand], remaining_[each.alternative]);
    else if (each.op == Op::jump) remaining_[at] = remaining_[each.operand];
    else remaining_[at] = remaining_[at + 1] + (each.op == Op::test || each.op == Op::partition_end ? 1 : 0);
  }
  for (const bool is_first_row : {false, true}) states_.push_back(closure({0}, is_first_row));
}

const Progress::State& Progress::after(const State& state, std::uint32_t variable) {
  const State*& target = transitions_[&state][variable];
  if (target != nullptr) return *target;
  std::vector<std::uint32_t> entries;
  for (const std::uint32_t test : state.tests) {
    if (program_.instructions[test].operand == variable) entries.push_back(test + 1);
  }
  const State*& known = by_entries_[entries];
  if (known == nullptr) known = &states_.emplace_back(closure(std::move(entries), false));
  target = known;
  return *target;
}

Progress::State Progress::closure(std::vector<std::uint32_t> pending, bool is_first_row) const {
  using Op = Instruction::Op;
  State state;
  std::vector<bool> is_visited(remaining_.size());
  while (!pending.empty()) {
    const std::uint32_t at = pending.back();
    pending.pop_back();
    if (is_visited[at]) continue;
    is_visited[at] = true;
    const Instruction& each = program_.instructions[at];
    if (each.op == Op::split) pending.push_back(each.alternative);
    if (each.op == Op::split || each.op == Op::jump) pending.push_back(each.operand);
    else if (each.op == Op::join || (each.op == Op::partition_start && is_first_row)) pending.push_back(at + 1);
    else if (each.op != Op::partition_start) state.remaining = std::min(state.remaining, remaining_[at]);
    if (each.op == Op::test) state.tests.push_back(at);
    state.expects_end = state.expects_end || each.op == Op::partition_end;
  }
  std::ranges::sort(state.tests);
  for (const std::uint32_t test : state.tests) {
    const Variables variable = only(program_.instructions[test].operand);
    state.expected |= variable;
    if (remaining_[test] == state.remaining) state.needed |= variable;
  }
  return state;
}

}  // namespace varpulis::rowpattern
