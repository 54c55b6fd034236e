#include "rowpattern/program.h"

#include <algorithm>
#include <numeric>

namespace varpulis::rowpattern {
namespace {

class Compiler {
 public:
  std::optional<Program> run(const Pattern& pattern) {
    add(pattern);
    append({.op = Op::accept});
    if (is_full()) return std::nullopt;
    find_rows_before();
    find_last_variables();
    find_repeated(pattern);
    return std::move(program_);
  }

 private:
  using Op = Instruction::Op;

  /// Repetitions of `()` take time without adding instructions.
  [[nodiscard]] bool is_full() const { return here() > instructions_max || expansions_ > 100 * instructions_max; }
  [[nodiscard]] std::uint32_t here() const { return static_cast<std::uint32_t>(program_.instructions.size()); }
  std::uint32_t append(Instruction instruction) {
    program_.instructions.push_back(instruction);
    return here() - 1;
  }
  std::uint32_t append_join() { return append({.op = Op::join, .operand = program_.joins++}); }
  void set_split(std::uint32_t at, std::uint32_t more, std::uint32_t done, bool is_reluctant) {
    if (is_reluctant) std::swap(more, done);
    program_.instructions[at] = {.op = Op::split, .operand = more, .alternative = done};
  }

  void add(const Pattern& pattern) {
    ++expansions_;
    if (is_full()) return;
    switch (pattern.kind) {
      case Pattern::Kind::variable:
        append({.op = Op::test, .is_excluded = exclusions_ > 0, .operand = pattern.variable});
        break;
      case Pattern::Kind::sequence:
        for (const Pattern& part : pattern.parts) add(part);
        break;
      case Pattern::Kind::alternation:
        add_alternatives(pattern.parts.size(), [&](std::size_t i) { add(pattern.parts[i]); });
        break;
      case Pattern::Kind::permutation: add_permutations(pattern.parts); break;
      case Pattern::Kind::repetition: add_repetition(pattern); break;
      case Pattern::Kind::exclusion:
        program_.has_exclusion = true;
        ++exclusions_;
        add(pattern.parts.front());
        --exclusions_;
        break;
      case Pattern::Kind::partition_start:
        program_.has_start_anchor = true;
        append({.op = Op::partition_start});
        break;
      case Pattern::Kind::partition_end: append({.op = Op::partition_end}); break;
    }
  }

  template <typename AddAlternative>
  void add_alternatives(std::size_t count, AddAlternative add_alternative) {
    std::vector<std::uint32_t> jumps;
    for (std::size_t i = 0; i + 1 < count && !is_full(); ++i) {
      const std::uint32_t split = append({});
      add_alternative(i);
      jumps.push_back(append({.op = Op::jump}));
      set_split(split, split + 1, here(), false);
    }
    add_alternative(count - 1);
    const std::uint32_t end = append_join();
    for (const std::uint32_t jump : jumps) program_.instructions[jump].operand = end;
  }

  /// SQL prefers permutations in lexicographic order.
  void add_permutations(const std::vector<Pattern>& parts) {
    std::vector<std::size_t> order(parts.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::size_t count = 1;
    for (std::size_t n = 2; n <= parts.size() && count <= instructions_max; ++n) count *= n;
    add_alternatives(count, [&](std::size_t) {
      for (const std::size_t part : order) add(parts[part]);
      std::ranges::next_permutation(order);
    });
  }

  void add_repetition(const Pattern& pattern) {
    const bool loops = pattern.max == Pattern::unbounded;
    const std::uint32_t copies = loops ? std::max(pattern.min, 1U) : pattern.max;
    std::vector<std::uint32_t> optional_copies;
    for (std::uint32_t i = 0; i < copies && !is_full(); ++i) {
      if (i >= pattern.min) optional_copies.push_back(append({}));
      if (loops && i + 1 == copies) add_loop(pattern);
      else add(pattern.parts.front());
    }
    if (optional_copies.empty()) return;
    const std::uint32_t end = append_join();
    for (const std::uint32_t split : optional_copies) set_split(split, split + 1, end, pattern.is_reluctant);
  }

  /// The join also ends a loop whose body took no row.
  void add_loop(const Pattern& pattern) {
    const std::uint32_t head = append_join();
    add(pattern.parts.front());
    const std::uint32_t split = append({});
    set_split(split, head, split + 1, pattern.is_reluctant);
  }

  /// Equal if there is only one.
  [[nodiscard]] std::pair<std::uint32_t, std::uint32_t> successors(std::uint32_t at) const {
    const Instruction& instruction = program_.instructions[at];
    if (instruction.op == Op::split) return {instruction.operand, instruction.alternative};
    const std::uint32_t next = instruction.op == Op::jump ? instruction.operand : at + 1;
    return {next, next};
  }

  // One pass is enough for both analyses: another iteration of a loop never shortens a path.
  void find_rows_before() {
    constexpr auto unreached = static_cast<std::uint32_t>(instructions_max);
    std::vector<std::uint32_t> before(here(), unreached);
    program_.rows_before.assign(variables_max, unreached);
    for (std::uint32_t at = 0; at + 1 < here(); ++at) {
      std::uint32_t rows = at == 0 ? 0 : before[at];
      if (const Instruction& instruction = program_.instructions[at]; instruction.op == Op::test) {
        std::uint32_t& least = program_.rows_before[instruction.operand];
        if (rows == 0) program_.first_variables |= only(instruction.operand);
        least = std::min(least, rows++);
      }
      const auto [first, second] = successors(at);
      for (const std::uint32_t next : {first, second}) before[next] = std::min(before[next], rows);
    }
  }

  void find_last_variables() {
    std::vector<bool> accepts(here());
    accepts.back() = true;
    for (std::uint32_t at = here() - 1; at-- > 0;) {
      const Instruction& instruction = program_.instructions[at];
      const auto [first, second] = successors(at);
      if (instruction.op != Op::test) accepts[at] = accepts[first] || accepts[second];
      else if (accepts[first]) program_.last_variables |= only(instruction.operand);
    }
    program_.matches_empty = accepts.front();
  }

  /// Returns all variables of the pattern.
  Variables find_repeated(const Pattern& pattern) {
    Variables all = pattern.kind == Pattern::Kind::variable ? only(pattern.variable) : 0;
    for (const Pattern& part : pattern.parts) {
      const Variables own = find_repeated(part);
      program_.repeated |= pattern.max > 1 ? own : own & all;
      all |= own;
    }
    return all;
  }

  Program program_;
  std::size_t expansions_ = 0, exclusions_ = 0;
};

}  // namespace

std::optional<Program> compile(const Pattern& pattern) { return Compiler().run(pattern); }

}  // namespace varpulis::rowpattern
