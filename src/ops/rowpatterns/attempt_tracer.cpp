#include "ops/rowpatterns/attempt_tracer.h"

namespace varpulis::ops::rowpatterns {
namespace {

constexpr std::int64_t initial_credit = 2'000'000, credit_per_row = 50;
constexpr std::size_t rejected_rows_max = 200;

}  // namespace

AttemptTracer::AttemptTracer(const Plan& plan, const RowStore& store, const Occasion& occasion)
    : plan_(plan),
      store_(store),
      occasion_(occasion),
      search_(plan.clause.program,
              {.on_match = rowpattern::all_variables, .observed = plan.dependencies.observed, .has_deadline = true}),
      progress_(plan.clause.program),
      reader_(plan, store, occasion),
      credit_(initial_credit) {}

void AttemptTracer::begin_attempt(const Partition& partition, std::span<const std::uint64_t> outputs) {
  original_ = &partition;
  attempt_ = {};
  attempt_.outputs.assign(outputs.begin(), outputs.end());
  credit_ += credit_per_row;
}

void AttemptTracer::add_row(std::size_t offset, std::uint32_t variable) {
  if (original_->start + offset >= original_->size()) return;
  const Row& row = original_->rows[original_->start + offset];
  attempt_.rows.push_back({.root = store_.events().root(row.event), .time = {row.time}, .variable = variable});
}

void AttemptTracer::matched(const Partition& partition, std::uint32_t next, std::span<const std::uint64_t> outputs) {
  begin_attempt(partition, outputs);
  attempt_.length = partition.at.row - partition.start;
  attempt_.skipped = next - partition.start - 1;
  for (std::size_t i = 0; i < std::max<std::size_t>(attempt_.length, 1); ++i)
    add_row(i, partition.rows[partition.start + i].variable);
  plan_.observer->attempted(attempt_, *this);
}

void AttemptTracer::failed(const Partition& partition, rowpattern::Horizon horizon,
                           catalog::RowAttempt::End without_row, std::span<const std::uint64_t> outputs) {
  using End = catalog::RowAttempt::End;
  begin_attempt(partition, outputs);
  attempt_.end = End::rejected;
  if (!plan_.observer->wants_failures() || credit_ <= 0) {
    plan_.observer->not_examined(store_.events().root(partition.rows[partition.start].event));
    if (!outputs.empty()) plan_.observer->attempted(attempt_, *this);
    return;
  }
  const rowpattern::Search::Outcome outcome = search_again(horizon);
  const State& state = state_after(best_);
  for (std::size_t i = 0; i < best_.size(); ++i) add_row(i, best_[i].variable);
  add_row(best_.size(), 0);
  attempt_.length = best_.size();
  attempt_.steps = progress_.required() - std::min(state.remaining, progress_.required());
  attempt_.expected = state.expected;
  attempt_.expects_end = state.expects_end;
  attempt_.deadline = {horizon.deadline};
  if (outcome == rowpattern::Search::Outcome::abandoned || outcome == rowpattern::Search::Outcome::matched)
    attempt_.end = End::abandoned;
  else if (attempt_.rows.size() == attempt_.length) attempt_.end = without_row;
  else if (attempt_.rows.back().time.ns > horizon.deadline) attempt_.end = End::within;
  plan_.observer->attempted(attempt_, *this);
}

void AttemptTracer::copy_rows(std::uint32_t count) {
  for (; count > 0 && original_->first + copy_.size() < original_->end; --count) {
    const Row& row = original_->rows[original_->first + copy_.size()];
    copy_.rows.push_back(
        {.time = row.time, .possible = rowpattern::all_variables, .values = row.values, .event = row.event});
  }
  search_.expose_rows(copy_);
}

/// Copies the rows in growing portions, so that a short attempt is cheap even if many rows are stored.
rowpattern::Search::Outcome AttemptTracer::search_again(rowpattern::Horizon horizon) {
  constexpr std::uint32_t first_portion = 8;
  copy_ = {};
  copy_.start = original_->start - original_->first;
  copy_.has_earlier_rows = original_->has_earlier_rows || original_->first > 0;
  copy_.matches = original_->matches;
  copy_.is_restored = true;  // the first search has reported the faults
  path_.clear();
  best_.clear();
  best_rank_ = {INT64_MIN, 0};
  copy_rows(copy_.start);
  credit_ -= copy_.start;
  for (;;) {
    copy_rows(std::max(first_portion, copy_.size() - copy_.start));
    const bool has_all = original_->first + copy_.size() == original_->end;
    const rowpattern::Horizon own{.deadline = horizon.deadline, .is_complete = has_all && horizon.is_complete};
    reader_.enter(copy_, own);
    const rowpattern::Search::Outcome outcome = search_.run(copy_, own, *this);
    if (outcome == rowpattern::Search::Outcome::waiting && !has_all) continue;
    save_best();
    return outcome;
  }
}

void AttemptTracer::save_best() {
  if (std::exchange(is_path_best_, false)) best_ = path_;
}

const AttemptTracer::State& AttemptTracer::state_after(std::span<const Step> path) const {
  return path.empty() ? progress_.start(copy_.start == 0 && !copy_.has_earlier_rows) : *path.back().state;
}

Answer AttemptTracer::test(std::uint32_t row) {
  --credit_;
  const std::uint8_t variable = copy_.rows[row].variable;
  if ((original_->rows[original_->first + row].possible & rowpattern::only(variable)) == 0) return Answer::no;
  if (const Answer answer = reader_.test(row); answer != Answer::yes) return answer;
  const std::size_t offset = row - copy_.start;
  if (offset < path_.size()) save_best();
  path_.resize(offset);
  const State& state = progress_.after(state_after(path_), variable);
  const std::pair rank(-std::int64_t{state.remaining}, offset + 1);
  if (rank <= best_rank_) save_best();
  path_.push_back({.variable = variable, .state = &state});
  if (rank > best_rank_) {
    best_rank_ = rank;
    is_path_best_ = true;
  }
  return Answer::yes;
}

data::Rows AttemptTracer::event(std::size_t row) const {
  const data::KeptEvents::Gathered gathered =
      store_.events().gather({&original_->rows[original_->start + row].event, 1});
  gathered.keys->position[0] = occasion_.position;
  gathered.keys->first_position = occasion_.context->epoch.first_position;
  return gathered.rows;
}

std::vector<AttemptTracer::Rejection> AttemptTracer::rejections() {
  std::vector<Rejection> found;
  const std::uint32_t remaining = state_after(best_).remaining;
  const std::size_t end = best_.size() + (attempt_.end == catalog::RowAttempt::End::rejected ? 1 : 0);
  copy_.index.reset();
  for (std::size_t offset = 0; offset < end && copy_.start + offset < copy_.size(); ++offset) {
    const State& state = state_after(std::span(best_).first(offset));
    const bool is_last = offset == best_.size();
    const bool stalls = offset > 0 && state.remaining == remaining && offset + rejected_rows_max > best_.size();
    const Variables tried = is_last ? state.expected : (stalls ? state.needed : 0);
    for (std::uint32_t variable = 0; variable < plan_.clause.variables.size(); ++variable) {
      if ((tried & rowpattern::only(variable)) == 0) continue;
      Rejection rejection{.row = offset,
                          .variable = variable,
                          .is_needed = (state.needed & rowpattern::only(variable)) != 0,
                          .failures = failures(offset, variable)};
      if (!rejection.failures.empty()) found.push_back(std::move(rejection));
    }
    if (!is_last) copy_.rows[copy_.start + offset].variable = best_[offset].variable;
    copy_.unchanged = std::min(copy_.unchanged, static_cast<std::uint32_t>(offset));
  }
  return found;
}

std::vector<AttemptTracer::Failure> AttemptTracer::failures(std::size_t offset, std::uint32_t variable) {
  std::vector<Failure> found;
  const rowpattern::Variable& defined = plan_.clause.variables[variable];
  if (defined.filter) {
    const data::Rows row = event(offset);
    catalog::EvaluationContext context = occasion_.context->evaluation.quiet();
    const auto value = [&](const catalog::ExpressionPtr& of) {
      return of ? of->evaluate(row, context)->value(0) : data::Value();
    };
    for (const catalog::Conjunct& each : plan_.bound.conjuncts[*defined.filter]) {
      const data::Value holds = value(each.holds);
      if (holds.is_true()) continue;
      found.push_back({.conjunct = &each,
                       .left = value(each.left),
                       .right = value(each.right),
                       .why = holds.is_missing() ? each.holds->explain(row, 0, context).text : std::string()});
    }
  }
  const auto own = static_cast<std::uint32_t>(offset);
  copy_.rows[copy_.start + own].variable = static_cast<std::uint8_t>(variable);
  copy_.unchanged = std::min(copy_.unchanged, own);
  static_cast<void>(reader_.test(copy_.start + own));  // indexes the mapping for read()
  for (const rowpattern::Condition& each : defined.conditions) add_formula_failures(each.formula, own + 1, found);
  return found;
}

void AttemptTracer::add_formula_failures(std::uint32_t formula, std::uint32_t length, std::vector<Failure>& to) {
  std::vector<data::Value> readings(plan_.clause.readings.size());
  for (const std::uint32_t reading : plan_.readings_of[formula]) {
    readings[reading] = reader_.read(reading, length);
    if (readings[reading].is_missing()) return;
  }
  const data::Rows blank = occasion_.blank_row();
  catalog::EvaluationContext context = occasion_.context->evaluation.quiet();
  const auto value = [&](const catalog::ExpressionPtr& of, std::string* why) {
    const std::unique_ptr<catalog::RowEvaluation> code = of ? of->row_evaluation() : nullptr;
    if (!code) return data::Value();
    code->begin(blank, context);
    data::Value result = code->evaluate(0, readings);
    if (result.is_missing() && why != nullptr) *why = code->explain(0, readings).text;
    return result;
  };
  for (const catalog::Conjunct& each : plan_.bound.conjuncts[formula]) {
    std::string why;
    if (value(each.holds, &why).is_true()) continue;
    to.push_back({.conjunct = &each,
                  .left = value(each.left, nullptr),
                  .right = value(each.right, nullptr),
                  .why = std::move(why)});
  }
}

}  // namespace varpulis::ops::rowpatterns
