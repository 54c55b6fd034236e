#include "backtest/shared_stream.h"

#include "backtest/filter_ending.h"
#include "backtest/pattern_ending.h"
#include "runtime/graph.h"

namespace varpulis::backtest {
namespace {

/// Whether the operator passes every row on as it is.
bool only_tells(const catalog::BoundOperator& each) {
  return each.name == "to" || each.name == "alert" || each.name == "log" || each.name == "print" || each.name == "tap";
}

/// Null: the pattern needs the engine's matcher.
Result<std::unique_ptr<Ending>> make_pattern_ending(const Setting& setting, const plan::Stage& stage) {
  std::unique_ptr<PatternEnding> ending = make_pair_ending(setting, stage);
  if (!ending) ending = make_repetition_ending(setting, stage);
  if (!ending) return std::unique_ptr<Ending>();
  VARPULIS_TRY(const bool takes_it, ending->compile());
  return std::unique_ptr<Ending>(takes_it ? std::move(ending) : nullptr);
}

template <typename Wanted>
runtime::RawRows::List rows_of(const data::Epoch& epoch, Wanted is_wanted) {
  runtime::RawRows::List list;
  for (const data::Rows& rows : epoch.types) {
    if (rows.keys && !rows.empty() && is_wanted(*rows.type)) list.push_back(&rows);
  }
  return list;
}

}  // namespace

SharedStream::SharedStream(const Setting& setting, const plan::Stage& stage,
                           const std::vector<std::unique_ptr<SharedStream>>& streams, RaiseTimes& times, bool is_read)
    : setting_(setting),
      stage_(stage),
      streams_(streams),
      raise_times_(times),
      is_read_(is_read),
      time_(stage, runtime::GraphOptions().idle_timeout) {}

/// False where rows or errors go past operators, and so would go past a cut.
bool SharedStream::can_be_cut() const {
  const vpl::StreamDeclaration* const stream = setting_.dependence.declaration(stage_);
  return stream != nullptr && std::ranges::none_of(calls_of(*stream), [](const vpl::Call* call) {
           const auto goes_past = [](const vpl::Argument& argument) {
             return !argument.branch.empty() ||
                    (argument.name && (argument.name->text == "early" || argument.name->text == "late_to"));
           };
           return call->name.text == "on_error" || call->name.text == "on_timeout" ||
                  std::ranges::any_of(call->arguments, goes_past);
         });
}

/// Gives the number of operators that are left to the levels. `masks`, of all operators up to each, are changed where
/// the ending takes the parameters of the source or of a time limit.
Result<std::size_t> SharedStream::build_ending(std::vector<Mask>& masks) {
  const std::vector<catalog::BoundOperator>& operators = stage_.operators;
  if (is_read_ || stage_.outputs_final || setting_.alerts[stage_.rank] != Alerts::outputs) return operators.size();
  std::size_t emit = operators.size() - 1;
  while (emit > 0 && only_tells(operators[emit])) --emit;
  if (!is_plain_emit(setting_, stage_, emit)) return operators.size();
  if (emit == 1 && operators.front().spec->pattern()) {
    VARPULIS_TRY(ending_, make_pattern_ending(setting_, stage_));
    if (ending_) {
      masks.front() = 0;
      return std::size_t{0};
    }
  }
  // Without operators before the ending, what is left is the source.
  Mask source = 0;
  for (const std::uint32_t rank : stage_.upstream) source |= streams_[rank]->levels_.back().tallies.mask;
  if (std::ranges::any_of(stage_.inputs, [](const plan::Input& input) { return input.filter != nullptr; })) {
    source = masks.front();
  }
  const auto before = [&](std::size_t op) { return op == 0 ? source : masks[op - 1]; };
  std::size_t first = emit;
  while (first > 0 && is_plain_filter(setting_, stage_, first - 1)) --first;
  VARPULIS_TRY(TimeLimits limits, first == 1 ? shared_time_limits(setting_, stage_) : TimeLimits());
  while (limits.mask == 0 && first < emit && masks[first] == before(first)) ++first;
  const Mask heads = before(first) & ~limits.mask;
  const FilterEndingPlace place{
      .stage = stage_, .first = first, .emit = emit, .heads = heads, .limits = limits, .times = raise_times_};
  VARPULIS_TRY(ending_, make_filter_ending(setting_, place));
  if (!ending_) return operators.size();
  if (first <= 1) masks.front() = heads;
  limits_ = std::move(limits);
  return first;
}

Result<void> SharedStream::build() {
  std::vector<Mask> masks = setting_.dependence.of_operators(stage_);
  for (const std::uint32_t rank : stage_.upstream) masks.front() |= streams_[rank]->levels_.back().tallies.mask;
  for (std::size_t op = 1; op < masks.size(); ++op) masks[op] |= masks[op - 1];
  if (stage_.operators.empty() || !can_be_cut()) return add_level(0, stage_.operators.size(), masks.back());
  VARPULIS_TRY(const std::size_t count, build_ending(masks));
  std::size_t begin = 0;
  for (std::size_t op = 1; op < count; ++op) {
    if (masks[op] != masks[begin]) VARPULIS_CHECK(add_level(std::exchange(begin, op), op, masks[op - 1]));
  }
  VARPULIS_CHECK(add_level(begin, count, masks[begin]));
  if (!setting_.variants.are_alike()) return {};
  if (count > 0 && ignores_unfit_events(stage_))
    step_conditions_ = setting_.dependence.of_operators(stage_, "within").front();
  if (takes_sparse_steps()) sparse_steps_.emplace();
  return {};
}

/// Whether only the last operator before the ending has deadlines, and nothing behind it looks at positions.
bool SharedStream::takes_sparse_steps() const {
  const std::vector<catalog::BoundOperator>& last = levels_.back().nodes.front().segment.operators;
  const auto needs_time = [](const catalog::BoundOperator& each) { return each.spec->needs_time(); };
  return ending_ && !stage_.settings.event_time && !setting_.dependence.reads_positions() && !last.empty() &&
         std::ranges::find_if(last, needs_time) == last.end() - 1;
}

Result<void> SharedStream::add_level(std::size_t begin, std::size_t end, Mask mask) {
  const Grid& grid = setting_.grid;
  Level* const parents = levels_.empty() ? nullptr : &levels_.back();
  Level& level = levels_.emplace_back(grid, mask);
  for (std::size_t variant = 0; variant < grid.variants(mask); ++variant) {
    const std::size_t combination = grid.combination_of(variant, mask);
    VARPULIS_TRY(const auto plan, setting_.variants.plan(combination + limits_.longest));
    if (!setting_.variants.are_alike()) return {};  // nothing of this will run
    plan::Stage segment = plan->stages[stage_.rank];
    if (limits_.mask != 0) show_first_times(segment);
    segment.outputs_final = segment.outputs_final && end == segment.operators.size();
    segment.operators.resize(end);
    segment.operators.erase(segment.operators.begin(), segment.operators.begin() + static_cast<std::ptrdiff_t>(begin));
    Node& node = level.nodes.emplace_back(*plan, std::move(segment));
    node.combination = combination;
    node.variant = variant;
    node.level = levels_.size() - 1;
    if (parents != nullptr)
      parents->nodes[grid.variant_of(combination, parents->tallies.mask)].children.push_back(&node);
  }
  return {};
}

data::Rows SharedStream::input_of(Node& node, const runtime::RawRows::List& raw, const data::Epoch& epoch) {
  runtime::ProducedRows produced(stage_.upstream.empty() ? 0 : stage_.rank);
  for (const std::uint32_t rank : stage_.upstream) {
    const Level& last = streams_[rank]->levels_.back();
    produced.set(rank, last.nodes[setting_.grid.variant_of(node.combination, last.tallies.mask)].produced);
  }
  catalog::EvaluationContext evaluation = evaluation_of(node.plan, stage_.rank, epoch);
  return node.runner->collect_input(raw, node.plan.stages, produced, evaluation);
}

void SharedStream::run(Phase phase, const runtime::Arrivals& arrivals) {
  const data::Epoch& epoch = arrivals.epoch;
  steps_.clear();
  const auto needs_time = [](const Level& level) { return level.nodes.front().runner->needs_time(); };
  if (phase == Phase::events && std::ranges::any_of(levels_, needs_time)) {
    const auto moves_time = [&](const std::string& type) { return std::ranges::binary_search(stage_.raw_types, type); };
    time_.observe(arrivals, rows_of(epoch, moves_time), 0, epoch.positions, steps_);
  } else if (phase == Phase::last_deadlines) {
    time_.end_input({epoch.clock.back()});
    steps_.push_back({.position = 0, .time = time_.time()});
  }
  const runtime::RawRows::List raw = rows_of(epoch, [&](const std::string& type) {
    return std::ranges::find(stage_.inputs, type, &plan::Input::type) != stage_.inputs.end();
  });
  if (sparse_steps_ && phase == Phase::events) sparse_steps_->begin(steps_, epoch.positions);
  std::vector<std::optional<data::Rows>> fitting(step_conditions_ ? setting_.grid.variants(*step_conditions_) : 0);
  for (Node& node : levels_.front().nodes) {
    if (phase != Phase::rest) node.runner->next_list() = 0;
    if (!step_conditions_ || raw.empty()) {
      run(node, input_of(node, raw, epoch), phase, epoch);
      continue;
    }
    std::optional<data::Rows>& rows = fitting[setting_.grid.variant_of(node.combination, *step_conditions_)];
    if (!rows) rows = fitting_rows(node.plan, stage_.rank, input_of(node, raw, epoch), epoch);
    run(node, *rows, phase, epoch);
  }
  if (phase == Phase::rest && ending_) ending_->finish({epoch.clock.back()});
}

void SharedStream::run(Node& node, data::Rows rows, Phase phase, const data::Epoch& epoch) {
  catalog::EvaluationContext evaluation = evaluation_of(node.plan, stage_.rank, epoch);
  const bool has_ended = phase != Phase::events;
  const bool counts_lines = setting_.alerts[stage_.rank] == Alerts::lines;
  const runtime::StageCall call{.epoch = epoch,
                                .evaluation = evaluation,
                                .stage_observer = counts_lines ? &raise_times_ : nullptr,
                                .time = has_ended ? time_.time() : EventTime::min(),
                                .end_of_input = has_ended};
  const bool is_sparse = sparse_steps_ && !has_ended && node.children.empty();
  const catalog::TimeSteps steps = is_sparse ? sparse_steps_->of(rows) : steps_;
  runtime::Produced produced;
  if (phase == Phase::rest) produced = node.runner->finish(std::move(rows), call);
  else if (!rows.empty() || node.runner->needs_time()) produced = node.runner->advance(std::move(rows), steps, call);
  if (runtime::EffectBuffer effects = node.runner->take_effects(); !effects.empty()) {
    AlertSink sink(setting_.alerts, setting_.scorer, raise_times_,
                   levels_[node.level].tallies.by_variant[node.variant]);
    if (setting_.alerts[stage_.rank] != Alerts::none) effects.flush(epoch.positions, sink, warnings_);
    raise_times_.forget_lines();
  }
  for (Node* const child : node.children) {
    std::uint32_t& next_list = child->runner->next_list();
    next_list = std::max(phase == Phase::rest ? next_list : 0, node.runner->next_list());
    run(*child, produced.rows, phase, epoch);
  }
  if (!node.children.empty()) return;
  if (ending_ && !produced.rows.empty()) ending_->take(node.variant, produced.rows, epoch);
  if (is_read_) node.produced = std::move(produced);
}

void SharedStream::save() {
  for (Level& level : levels_) {
    for (Node& node : level.nodes) {
      node.saved = std::make_unique<runtime::StageRunner>(node.segment);
      node.saved->copy(*node.runner);
    }
  }
}

void SharedStream::restore() {
  for (Level& level : levels_) {
    for (Node& node : level.nodes) node.runner = std::move(node.saved);
  }
}

void SharedStream::add_to(Tally& tally, std::size_t combination) const {
  const auto add = [&](const Tallies& tallies) {
    tally += tallies.by_variant[setting_.grid.variant_of(combination, tallies.mask)];
  };
  for (const Level& level : levels_) add(level.tallies);
  if (ending_) add(ending_->tallies());
}

}  // namespace varpulis::backtest
