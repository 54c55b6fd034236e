#pragma once
// How far a sequence of variables has advanced in a pattern, for explaining a failed search.
#include <deque>
#include <map>

#include "rowpattern/program.h"

namespace varpulis::rowpattern {

/// A deterministic automaton that is built on demand. It ignores the order of preference.
class Progress {
 public:
  struct State {
    std::vector<std::uint32_t> tests;      // the instructions that can map the next row
    Variables expected = 0;                // their variables
    Variables needed = 0;                  // those of them that lower `remaining`
    std::uint32_t remaining = UINT32_MAX;  // the least number of further rows, counting `$` as one
    bool expects_end = false;              // of the partition
  };

  /// `program` outlives this.
  explicit Progress(const Program& program);

  /// The states stay valid as long as this.
  [[nodiscard]] const State& start(bool is_first_row) const { return states_[is_first_row ? 1 : 0]; }
  [[nodiscard]] const State& after(const State& state, std::uint32_t variable);
  /// State::remaining before the first row.
  [[nodiscard]] std::uint32_t required() const { return remaining_.front(); }

 private:
  [[nodiscard]] State closure(std::vector<std::uint32_t> pending, bool is_first_row) const;

  const Program& program_;
  std::vector<std::uint32_t> remaining_;  // by instruction
  std::deque<State> states_;
  std::map<std::vector<std::uint32_t>, const State*> by_entries_;
  std::map<const State*, std::map<std::uint32_t, const State*>> transitions_;
};

}  // namespace varpulis::rowpattern
