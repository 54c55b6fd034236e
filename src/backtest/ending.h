#pragma once
// The last operators of a stream, for all their variants at once. No alert is made: they are only counted.
#include "backtest/sweep.h"

namespace varpulis::backtest {

class Ending {
 public:
  virtual ~Ending() = default;
  /// The rows that the operators before it passed on in one variant of theirs, the head.
  virtual void take(std::size_t head, const data::Rows& rows, const data::Epoch& epoch) = 0;
  /// The input has ended at this time.
  virtual void finish(EventTime /*clock*/) {}
  [[nodiscard]] virtual const Tallies& tallies() const = 0;
};

/// What the expressions of a stage are evaluated with. Both outlive the result.
[[nodiscard]] catalog::EvaluationContext evaluation_of(const plan::Plan& plan, std::uint32_t rank,
                                                       const data::Epoch& epoch);

/// A condition in one variant of a program, which outlives it.
struct Condition {
  const plan::Plan* plan = nullptr;
  std::uint32_t rank = 0;
  catalog::ExpressionPtr expression;  // null: always true

  /// The rows for which it is true.
  [[nodiscard]] data::Bitmap holds(const data::Rows& rows, const data::Epoch& epoch) const;
};

/// What an `.emit` gives out under a name; null: nothing.
[[nodiscard]] const vpl::Expression* emitted_as(const vpl::Call& emit, std::string_view field);

/// The first set bit at or behind `from`; the number of rows where there is none.
[[nodiscard]] inline std::size_t next_set(const data::Bitmap& bits, std::size_t from) {
  for (std::size_t w = from / 64; w < bits.word_count(); ++w) {
    const std::uint64_t word = w == from / 64 ? bits.words()[w] >> (from % 64) << (from % 64) : bits.words()[w];
    if (word != 0) return w * 64 + static_cast<std::size_t>(std::countr_zero(word));
  }
  return bits.rows();
}

}  // namespace varpulis::backtest
