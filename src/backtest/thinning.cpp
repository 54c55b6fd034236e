#include "backtest/thinning.h"

namespace varpulis::backtest {

data::Bitmap of_type(const data::Rows& rows, std::string_view type) {
  data::Bitmap found(rows.size(), !rows.types && *rows.type == type);
  for (std::size_t i = 0; rows.types && i < rows.size(); ++i) found.set(i, rows.type_of(i) == type);
  return found;
}

bool stands_alone(const catalog::StepCondition& condition) {
  catalog::FieldUse use;
  if (condition.local) condition.local->collect_fields(use);
  // A pattern gives events the field `timestamp` where they lack it.
  return !condition.to_previous && !use.fields.contains("timestamp");
}

bool ignores_unfit_events(const plan::Stage& stage) {
  using catalog::RunPolicy;
  const catalog::PatternPtr pattern = stage.operators.empty() ? nullptr : stage.operators.front().spec->pattern();
  if (!pattern || !stage.upstream.empty() || pattern->trends || pattern->forecast) return false;
  const auto is_plain = [&](const catalog::PatternStep& step) {
    // Where one run is open at a time, an event that a repetition does not take can end it.
    return step.min > 0 && stands_alone(step.condition) &&
           (!step.repeats() || pattern->policy != RunPolicy::next_single);
  };
  return pattern->policy != RunPolicy::strict && pattern->mode == catalog::EmissionMode::unset &&
         pattern->selection == catalog::MatchSelection::next && std::ranges::all_of(pattern->steps, is_plain) &&
         std::ranges::all_of(pattern->negations, stands_alone, &catalog::PatternNegation::condition);
}

data::Rows fitting_rows(const plan::Plan& plan, std::uint32_t rank, const data::Rows& rows, const data::Epoch& epoch) {
  const catalog::PatternPtr pattern = plan.stages[rank].operators.front().spec->pattern();
  data::Bitmap fitting(rows.size(), false);
  const auto add = [&](const auto& item) {
    data::Bitmap fits = Condition{.plan = &plan, .rank = rank, .expression = item.condition.local}.holds(rows, epoch);
    fitting |= (fits &= of_type(rows, item.type));
  };
  std::ranges::for_each(pattern->steps, add);
  std::ranges::for_each(pattern->negations, add);
  return rows.where(fitting);
}

void SparseSteps::begin(catalog::TimeSteps steps, std::uint32_t positions) {
  all_ = steps;
  count_up_to_.assign(positions, 0);
  for (const catalog::TimeStep& step : steps) ++count_up_to_[step.position];
  for (std::uint32_t p = 1; p < positions; ++p) count_up_to_[p] += count_up_to_[p - 1];
}

catalog::TimeSteps SparseSteps::of(const data::Rows& rows) {
  if (2 * rows.size() >= all_.size()) return all_;
  chosen_.clear();
  std::uint32_t done = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::uint32_t count = count_up_to_[rows.position(i)];
    if (count > std::exchange(done, count)) chosen_.push_back(all_[count - 1]);
  }
  if (done < all_.size()) chosen_.push_back(all_.back());
  return chosen_;
}

}  // namespace varpulis::backtest
