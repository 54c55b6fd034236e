// A negated event without the key cancels partial matches of all keys, so every shard has to see it.
#include "ops/patterns/match_operator.h"
#include "ops/rows/foreign_rows.h"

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
  const auto advance = [&](catalog::TimeSteps own_steps, const data::Rows& own) {
    begin_batch(own, context);
    take_steps(own_steps, own, context);
    end_batch(own, context, out);
  };
  split_at_foreign_rows(steps, rows, context, advance,
                        [&](const data::Rows& row) { take_foreign_row(row, context, out); });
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
  end_batch(row, context, out);
}

}  // namespace varpulis::ops
