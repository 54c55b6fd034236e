// A negated event without the key cancels partial matches of all keys, so every shard has to see it.
#include "catalog/discarded_effects.h"
#include "ops/patterns/match_operator.h"
#include "ops/rows/foreign_rows.h"

namespace varpulis::ops {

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
  catalog::DiscardedEffects discarded;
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
