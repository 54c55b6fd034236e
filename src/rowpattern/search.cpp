#include "rowpattern/search.h"

#include <algorithm>
#include <utility>

namespace varpulis::rowpattern {
namespace {

constexpr std::uint32_t joins_per_word = 64;

Answer answer_of(bool holds) { return holds ? Answer::yes : Answer::no; }

}  // namespace

Search::Search(const Program& program, Dependencies dependencies)
    : program_(program),
      dependencies_(dependencies),
      shares_failures_(dependencies.on_match == 0 && !dependencies.has_deadline),
      further_words_(program.joins / joins_per_word) {}

void Search::expose_rows(Partition& partition) const {
  for (; partition.end < partition.size(); ++partition.end) {
    if ((partition.rows[partition.end].possible & program_.last_variables) != 0)
      partition.ending_end = partition.end + 1;
  }
}

void Search::begin(Partition& partition) const {
  if (partition.contexts > UINT32_MAX / 2) {  // a context must not be confused with one from before an overflow
    for (Row& row : partition.rows) row.context = row.parent = 0;
    partition.contexts = 0;
  }
  partition.is_searching = true;
  partition.at = {.instruction = 0, .row = partition.start};
  partition.choices.clear();
  partition.unchanged = partition.backtracks = 0;
  partition.furthest = partition.start;
  partition.start_context = shares_failures_ ? 1 : ++partition.contexts;
  partition.passed_joins = 0;
  partition.start_link.reset();
  if (further_words_ > 0) clear_further_joins(partition, 0);
}

/// Without this check, each start row of `A B* C` would scan a long run of rows that has no C.
bool Search::is_hopeless(const Partition& partition) const {
  constexpr std::uint32_t long_run = 32;
  return partition.end - partition.start > long_run && partition.ending_end <= partition.start &&
         !program_.matches_empty;
}

Search::Outcome Search::run(Partition& partition, Horizon horizon, Conditions& conditions) const {
  if (!partition.is_searching) {
    if (is_hopeless(partition) && (horizon.is_complete || dependencies_.has_deadline))
      return horizon.is_complete ? Outcome::failed : Outcome::waiting;
    begin(partition);
  }
  Partition::Choice at = partition.at;
  while (program_.instructions[at.instruction].op != Instruction::Op::accept) {
    const Answer answer = step(partition, at, horizon, conditions);
    if (answer == Answer::yes) continue;
    if (answer == Answer::pending) {
      partition.at = at;
      return Outcome::waiting;
    }
    if (partition.choices.empty()) return Outcome::failed;
    if (dependencies_.on_match != 0) {
      partition.furthest = std::max(partition.furthest, at.row);
      if (++partition.backtracks > backtracks_max + backtracks_per_row * (partition.furthest - partition.start))
        return Outcome::abandoned;
    }
    at = partition.choices.back();
    partition.choices.pop_back();
  }
  partition.at = at;
  return Outcome::matched;
}

/// Executes one instruction. Advances `at` only if it succeeds.
inline Answer Search::step(Partition& partition, Partition::Choice& at, Horizon horizon, Conditions& conditions) const {
  using Op = Instruction::Op;
  const Instruction& instruction = program_.instructions[at.instruction];
  Answer answer = Answer::yes;
  switch (instruction.op) {
    case Op::test:
      answer = horizon.has_row(partition, at.row);
      if (answer == Answer::yes) answer = map_row(partition, at.row, instruction, conditions);
      if (answer == Answer::yes) ++at.row;
      break;
    case Op::split:
      partition.choices.push_back({.instruction = instruction.alternative, .row = at.row});
      [[fallthrough]];
    case Op::jump: at.instruction = instruction.operand; return Answer::yes;
    case Op::join: answer = answer_of(enter_join(partition, at.row, instruction.operand)); break;
    case Op::partition_start: answer = answer_of(at.row == 0 && !partition.has_earlier_rows); break;
    case Op::partition_end:
      answer = horizon.has_row(partition, at.row);
      if (answer != Answer::pending) answer = answer_of(answer == Answer::no);
      break;
    case Op::accept: break;
  }
  if (answer == Answer::yes) ++at.instruction;
  return answer;
}

inline Answer Search::map_row(Partition& partition, std::uint32_t index, const Instruction& test,
                              Conditions& conditions) const {
  Row& row = partition.rows[index];
  const Variables variable = only(test.operand);
  if ((row.possible & variable) == 0) return Answer::no;
  if ((dependencies_.linked & variable) != 0) {
    if (!partition.start_link) partition.start_link = conditions.start_link();
    if (links_differ(row.link, *partition.start_link)) return Answer::no;
  }
  partition.unchanged = std::min(partition.unchanged, index - partition.start);
  const std::uint8_t former = std::exchange(row.variable, static_cast<std::uint8_t>(test.operand));
  if ((row.certain & variable) == 0) {
    const Answer answer = conditions.test(index);
    const Variables decided = variable & ~dependencies_.on_match;
    if (answer == Answer::no) row.possible &= ~decided;
    if (answer != Answer::yes) {
      row.variable = former;
      return answer;
    }
    row.certain |= decided;
  }
  row.is_excluded = test.is_excluded;

  const std::uint32_t parent = index == partition.start ? partition.start_context : partition.rows[index - 1].context;
  std::uint32_t context = parent;
  if ((dependencies_.observed & variable) != 0)
    context = former == row.variable && row.parent == parent ? row.context : ++partition.contexts;
  row.parent = parent;
  if (std::exchange(row.context, context) != context) {
    row.passed_joins = 0;
    if (further_words_ > 0) clear_further_joins(partition, index + std::size_t{1});
  }
  return Answer::yes;
}

inline bool Search::enter_join(Partition& partition, std::uint32_t row, std::uint32_t join) const {
  const bool is_start = row == partition.start;
  std::uint64_t* word = is_start ? &partition.passed_joins : &partition.rows[row - 1].passed_joins;
  if (join >= joins_per_word)
    word = &partition.further_joins[(is_start ? 0 : row) * further_words_ + join / joins_per_word - 1];
  const std::uint64_t bit = std::uint64_t{1} << (join % joins_per_word);
  return (std::exchange(*word, *word | bit) & bit) == 0;
}

void Search::clear_further_joins(Partition& partition, std::size_t slot) const {
  partition.further_joins.resize((partition.rows.size() + 1) * further_words_);
  std::fill_n(&partition.further_joins[slot * further_words_], further_words_, 0);
}

void Search::move_start(Partition& partition, std::uint32_t start, Outcome outcome) const {
  // The joins inside a match did not fail. All those after it did.
  if (outcome == Outcome::matched && shares_failures_) {
    for (std::uint32_t row = start; row < partition.at.row; ++row) partition.rows[row].context = 0;
  }
  partition.start = start;
  partition.is_searching = false;
}

void Search::erase_rows(Partition& partition, std::uint32_t count) const {
  std::vector<std::uint64_t>& joins = partition.further_joins;
  joins.erase(joins.begin(),
              joins.begin() + static_cast<std::ptrdiff_t>(std::min(count * further_words_, joins.size())));
  partition.rows.erase(partition.rows.begin(), partition.rows.begin() + count);
  partition.start -= count;
  partition.end -= count;
  partition.ending_end -= std::min(count, partition.ending_end);
  partition.has_earlier_rows = true;
}

}  // namespace varpulis::rowpattern
