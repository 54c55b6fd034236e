#include "ops/patterns/chain_operator.h"

#include <array>

#include "ops/patterns/pattern_state_v1.h"
#include "ops/patterns/recorded_chain_matches.h"

namespace varpulis::ops {

using catalog::OperatorContext;
using data::Rows;

ChainOperator::ChainOperator(std::shared_ptr<const MatchPlan> plan, RootNumbers roots,
                             std::shared_ptr<const std::string> type)
    : EpochMatchOperator(std::move(plan), roots, std::move(type), chain_),
      input_(this->plan()),
      chain_(this->plan()->programs.front(), input_.numbers(), this->plan()->names_matches) {}

void ChainOperator::begin(std::span<const Rows* const> parts, OperatorContext& context) {
  EpochMatchOperator::begin(context);
  events().begin({}, context);  // for the screen; the rows go to `input_`
  input_.begin(parts, context, events().rows(), chain_.size() > 0);
  chain_.begin_epoch(input_.events());
}

void ChainOperator::process_at(const Rows& rows, std::span<std::int64_t> now, EventTime last, OperatorContext& context,
                               catalog::Emitter& out) {
  raise_to(time_, now);
  time_ = std::max(time_, last.ns);
  if (!rows.empty()) {
    begin(std::array{&rows}, context);
    take_all(now.data());
    report_missed_deadlines(rows, now.data(), context);
  }
  chain_.expire_before(time_);
  if (context.end_of_input && time_ < INT64_MAX) chain_.expire_before(time_ + 1);
  end_epoch(context, out);
}

bool ChainOperator::accepts_unmerged_inputs(std::span<const catalog::RowsOfType> by_type) {
  const auto is_plain = [&](const catalog::RowsOfType& each) {
    const Rows& rows = *each.rows;
    return !rows.types && rows.time(0).ns >= time_ && rows.keys->flags.empty() && rows.keys->deadline.empty();
  };
  return !by_type.empty() && std::ranges::all_of(by_type, is_plain);
}

/// Events are in order and no earlier than stream time: it is theirs.
void ChainOperator::process_by_type(std::span<const catalog::RowsOfType> by_type, OperatorContext& context, catalog::Emitter& out) {
  std::vector<const Rows*> parts;
  for (const catalog::RowsOfType& each : by_type) {
    parts.push_back(each.rows);
    time_ = std::max(time_, each.rows->time(each.rows->size() - 1).ns);
  }
  begin(parts, context);
  take_all(input_.events().times);
  chain_.expire_before(time_);
  end_epoch(context, out);
}

void ChainOperator::take_all(const std::int64_t* now) {
  if (!is_limited()) {
    chain_.take_all(now);
    return;
  }
  const pattern::ChainEvents& events = input_.events();
  std::pair<std::uint64_t, std::int64_t> step{UINT64_MAX, 0};
  for (const std::uint32_t event : events.order) {
    const std::pair own{events.positions[event], now[event]};
    if (std::exchange(step, own) != own) chain_.expire_before(now[event]);
    chain_.take(event, now[event]);
    evict(event);
  }
}

void ChainOperator::report_missed_deadlines(const Rows& rows, const std::int64_t* now,
                                            const OperatorContext& context) const {
  const std::uint64_t* const items = input_.events().items;
  if (!plan()->names_matches || context.epoch.in_order) return report_overdue(rows, items, now, context);
  // Like the general matcher, include events that also fit a later step, unless they were counted for that step.
  std::vector<std::uint64_t> opens(rows.size());
  for (std::size_t i = 0; i < opens.size(); ++i) opens[i] = items[i] & 1U;
  for (const std::uint32_t event : chain_.out_of_order_events()) opens[event] = 0;
  report_overdue(rows, opens.data(), now, context);
}

void ChainOperator::add_matches(MatchResults& results) {
  pattern::ChainMatches& matches = chain_.matches();
  const std::size_t count = matches.events.size();
  if (count == 0) return;
  if (plan()->names_matches) return RecordedChainMatches(matches, events(), *plan()->description).add_to(results);
  match_times_.resize(count);
  for (std::size_t i = 0; i < count; ++i) match_times_[i] = input_.events().times[matches.events[i]];
  std::vector<std::span<const std::uint32_t>> rows;
  for (const data::Buffer<std::uint32_t>& of_step : matches.rows) rows.emplace_back(of_step.data(), of_step.size());
  std::vector<NotedNumbers> numbers;
  for (std::uint32_t step = 0; step < rows.size(); ++step) {
    for (std::size_t n = 0; n < matches.numbers[step].size() && matches.noted[step] > 0; ++n) {
      const ChainInput::NotedField& field = input_.noted_fields(step)[n];
      numbers.push_back({.step = step,
                         .field = field.name,
                         .kind = field.kind,
                         .words = std::exchange(matches.numbers[step][n], {}),
                         .is_complete = matches.noted[step] == count});
    }
  }
  results.add({.size = count,
               .rows = rows,
               .times = {match_times_.data(), count},
               .first_times = {matches.first_times.data(), matches.first_times.size()},
               .events = {},
               .values = {},
               .keys = {},
               .partitions = matches.partitions},
              {matches.events.data(), count}, std::move(numbers));
}

void ChainOperator::end_epoch(OperatorContext& context, catalog::Emitter& out) {
  end(input_.rows(), context, out);
  input_.end();
}

// ---- State ----

void ChainOperator::save_events(EventsWriter& to) const {
  const std::vector<pattern::Chain::Held> all = chain_.held();
  to.begin(*plan(), all.size());
  std::vector<std::vector<std::string>> names(plan()->description->steps.size());  // of what runs note, by step
  for (std::uint32_t step = 0; step < names.size(); ++step) {
    for (const ChainInput::NotedField& each : input_.noted_fields(step)) names[step].push_back(each.name);
  }
  std::vector<data::Value> values;
  for (const pattern::Chain::Held& held : all) {
    if (held.row != pattern::noted) {
      to.add(events().rows(), held.row);
      continue;
    }
    values.clear();
    for (std::size_t n = 0; n < names[held.step].size(); ++n) values.push_back(data::KeptColumn::of_word(chain_.number(held, n), input_.noted_fields(held.step)[n].kind));
    to.add(names[held.step], values);
  }
}

Result<void> ChainOperator::load_v1(state::SnapshotReader& from) {
  VARPULIS_CHECK(from.section("chain"));
  VARPULIS_CHECK(roots_.load(from));
  VARPULIS_CHECK(from.get(time_));
  std::vector<std::uint32_t> rows;
  VARPULIS_CHECK(load_rows_v1(from, [&](const data::Map& fields) { rows.push_back(events().rows().keep(fields)); }));
  return chain_.load_v1(from, rows);
}

}  // namespace varpulis::ops
