// A negated event without the key cancels partial matches of all keys, so every shard has to see it.
#include <algorithm>

#include "ops/patterns/match_operator.h"

namespace varpulis::ops {
namespace {

/// For evaluating a row that its own shard reports on.
class DiscardedEffects final : public catalog::Effects {
 public:
  void output(const data::Rows&) override {}
  void write(std::size_t, const data::Rows&) override {}
  void print(const data::Rows&, std::size_t, std::string) override {}
  void log(const data::Rows&, std::size_t, catalog::LogLevel, std::string) override {}
  void alert(const data::Rows&, std::size_t, std::string, std::string_view) override {}
  void warn_once(const data::Rows&, std::size_t, std::string_view, std::string) override {}
  void warn_of_both(const data::Rows&, std::size_t, std::string_view, unsigned, std::string) override {}
  void count(catalog::Counter, std::uint64_t) override {}
  void count_named(std::string_view, std::uint64_t) override {}
  void late(const data::Rows&) override {}
  void emit_past_remaining_operators(const data::Rows&) override {}
  void failed(const data::Rows&, std::size_t) override {}
};

}  // namespace

void MatchOperator::advance_with_foreign_rows(catalog::TimeSteps steps, const data::Rows& rows,
                                              catalog::OperatorContext& context, catalog::Emitter& out) {
  std::vector<data::Rows> foreign;
  for (const data::Rows* of_shard : context.notes->foreign_rows) {
    for (std::size_t i = 0; i < of_shard->size(); ++i) foreign.push_back(of_shard->slice(i, 1));
  }
  std::ranges::stable_sort(foreign, {}, [](const data::Rows& row) { return row.position(0); });
  std::size_t next_row = 0;
  const auto advance_to = [&](std::uint32_t position) {
    const std::size_t first_row = next_row;
    while (next_row < rows.size() && rows.position(next_row) < position) ++next_row;
    const data::Rows own =
        next_row == first_row ? data::Rows() : data::compact(rows.slice(first_row, next_row - first_row));
    const auto later = std::ranges::upper_bound(steps, position, {}, &catalog::TimeStep::position);
    begin(own, context);
    take_rows({steps.begin(), later}, own, context);
    end(own, context, out);
    steps = {later, steps.end()};
  };
  for (const data::Rows& row : foreign) {
    advance_to(row.position(0));
    take_foreign_row(data::compact(row), context, out);
  }
  advance_to(context.epoch.positions);
}

void MatchOperator::take_foreign_row(const data::Rows& row, catalog::OperatorContext& context, catalog::Emitter& out) {
  DiscardedEffects discarded;
  catalog::OperatorContext quiet{.effects = discarded,
                                 .evaluation = context.evaluation,
                                 .epoch = context.epoch,
                                 .stream = context.stream,
                                 .next_list = context.next_list};
  events_.begin(row, quiet);
  events_.set_context(context);  // only this shard compares the row with its partial matches
  for (pattern::Matcher& matcher : matchers_) matcher.take_negations(0, events_);
  end(row, context, out);
}

}  // namespace varpulis::ops
