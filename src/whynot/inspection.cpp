#include "whynot/inspection.h"

#include <algorithm>

#include "catalog/correlation.h"
#include "whynot/distance.h"
#include "whynot/survey.h"
#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

std::string stream_of(const plan::Stage& stage) { return written_name(stage.name); }

/// The Stop::depth of a stage's input filters; its operators follow.
std::int64_t depth_of_inputs(const plan::Plan& plan, const plan::Stage& stage) {
  std::int64_t depth = 0;
  for (const std::uint32_t rank : stage.upstream) depth += std::ssize(plan.stages[rank].operators) + 1;
  return depth;
}

}  // namespace

std::int64_t depth_of(const plan::Plan& plan, const plan::Stage& stage, std::size_t op) {
  return depth_of_inputs(plan, stage) + 1 + static_cast<std::int64_t>(op);
}

Inspection::Inspection(const plan::Plan& plan, const plan::Stage& rule, const Setting& setting, std::int64_t slack,
                       const QueryText& text, RunChoice* choice)
    : plan_(plan), rule_(rule), setting_(setting), slack_(slack), text_(text), choice_(choice), streams_{rule.name} {
  for (const std::uint32_t rank : rule.upstream) streams_.insert(plan.stages[rank].name);
  for (std::size_t op = 0; op < rule.operators.size(); ++op) {
    const catalog::PatternPtr pattern = rule.operators[op].spec->pattern();
    if (!catalog::makes_matches(rule.operators[op]) || (pattern && pattern->is_row_pattern)) continue;
    pattern_ = pattern;
    match_op_ = op;
  }
}

// ---- Events of the input ----

bool Inspection::before(const data::Epoch& epoch) {
  if (!epoch.clock.empty() && followed_.empty() && setting_.is_over({epoch.clock[0]}, slack_)) return false;
  if (choice_ == nullptr && seen_.matches.size() >= matches_max) {
    seen_.has_too_many_matches = true;
    return false;
  }
  stopped_in_epoch_.clear();
  came_out_in_epoch_.clear();
  evaluation_ = {};
  evaluation_.epoch = &epoch;
  evaluation_.stream = rule_.name;
  evaluation_.input_types = rule_.input_types;
  evaluation_.globals = &setting_.globals();
  for (const data::Rows& rows : epoch.types) {
    if (rows.empty()) continue;
    seen_.types_seen.emplace(rows.type_of(0));
    data::Bitmap fits = setting_.fitting(rows, evaluation_);
    std::uint64_t count = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      fits.set(i, fits[i] && setting_.in_window(rows.time(i)));
      if (!fits[i]) continue;
      ++count;
      fitting_.insert(rows.root(i));
    }
    if (count > 0) seen_.fitting[std::string(rows.type_of(0))] += count;
    check_filters(rows.type_of(0), rows, fits);
  }
  return true;
}

/// What filters of sources and of inputs keep away.
void Inspection::check_filters(std::string_view type, const data::Rows& rows, const data::Bitmap& concerned) {
  if (!concerned.any()) return;
  for (const plan::Stage& stage : plan_.stages) {
    if (!streams_.contains(stage.name)) continue;
    for (const plan::Input& input : stage.inputs) {
      if (input.type != type || !input.filter) continue;
      const data::ColumnPtr holds = input.filter->evaluate(rows, evaluation_);
      data::Bitmap dropped(rows.size(), false);
      concerned.for_each([&](std::size_t i) {
        const data::Value value = holds->value(i);
        dropped.set(i, value.kind() != data::Kind::boolean || !value.as_boolean());
      });
      stopped({.stream = stream_of(stage),
               .by = fmt::format("{} where {}", written_name(input.type), input.filter->text()),
               .depth = depth_of_inputs(plan_, stage)},
              rows, dropped, input.conjuncts);
    }
  }
}

std::vector<Reason> Inspection::reasons(const catalog::Conjuncts& conjuncts, const data::Rows& rows, std::size_t i) {
  std::vector<Reason> found = unmet(conjuncts, rows.slice(i, 1), evaluation_);
  for (Reason& each : found) text_.reword(each);
  return found;
}

EventPtr Inspection::event_of(const data::Rows& rows, std::size_t i, bool fits) const {
  auto event = std::make_shared<Event>();
  event->position = position_of(rows, i);
  event->time = rows.time(i);
  event->type = rows.type_of(i);
  event->fields = data::row_as_map(*rows.batch, rows.row(i));
  text_.reword(*event);
  if (event->type.find('#') != std::string::npos) {
    const auto stage = std::ranges::find(plan_.stages, event->type, &plan::Stage::name);
    if (stage != plan_.stages.end()) event->type = stage->inputs.front().type;
  }
  event->fits = fits;
  return event;
}

void Inspection::stopped(Stop stop, const data::Rows& rows, const data::Bitmap& dropped,
                         const catalog::Conjuncts& conjuncts) {
  if (!dropped.any()) return;
  const auto [place, is_new] = stop_of_.try_emplace({stop.stream, stop.by}, seen_.stops.size());
  if (is_new) seen_.stops.push_back(std::move(stop));
  Stop& known = seen_.stops[place->second];
  known.events += dropped.count();
  const auto [gap, row] = nearest_row(conjuncts, rows, dropped, evaluation_);
  if (!is_new && gap >= gap_of(known.reasons)) return;
  known.example = event_of(rows, row, true);
  known.reasons = reasons(conjuncts, rows, row);
}

Stop Inspection::stop_of_row(const plan::Stage& stage, std::size_t op, const data::Rows& rows, std::size_t i) {
  const catalog::BoundOperator& by = stage.operators[op];
  return {.stream = stream_of(stage),
          .by = text_.label(by),
          .events = 1,
          .example = event_of(rows, i, true),
          .reasons = reasons(by.conjuncts, rows, i),
          .at = by.at,
          .depth = static_cast<std::int64_t>(op)};
}

Stop Inspection::stop_of_match(const catalog::BoundOperator& by, const data::Rows& rows, std::size_t i) {
  return stop_of_row(rule_, static_cast<std::size_t>(&by - rule_.operators.data()), rows, i);
}

// ---- Rows in the streams ----

void Inspection::rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) {
  if (in.empty() || !streams_.contains(stream)) return;
  const auto stage = std::ranges::find(plan_.stages, stream, &plan::Stage::name);
  const catalog::BoundOperator& by = stage->operators[op];
  if (catalog::makes_matches(by)) return;
  std::unordered_set<std::uint64_t> passed;
  for (std::size_t i = 0; i < out.size(); ++i) passed.insert(out.root(i));
  const bool behind_match = &*stage == &rule_ && pattern_ && op > match_op_;
  if (!behind_match) setting_.add_derived(in, fitting_);
  const std::int64_t depth = depth_of(plan_, *stage, op);
  data::Bitmap dropped(in.size(), false);
  std::shared_ptr<const data::Rows> kept;  // `in`, where matches of this epoch were stopped
  for (std::size_t i = 0; i < in.size(); ++i) {
    const std::uint64_t root = in.root(i);
    if (passed.contains(root)) continue;
    if (!lets_through(*by.spec)) {
      if (behind_match || by.spec->passes_event() || !fitting_.contains(root)) continue;
      seen_.consumed_depth = std::max(seen_.consumed_depth, depth);
      ++seen_.went_into[fmt::format("`{}` of {}", text_.label(by), stream_of(*stage))];
    } else if (behind_match) {
      if (const auto match = match_of_root_.find(root); match != match_of_root_.end()) {
        seen_.matches[match->second].stop = stop_of_match(by, in, i);
      } else {
        if (!kept) kept = std::make_shared<const data::Rows>(in);
        StoppedMatch& entry = stopped_in_epoch_[root] = {.by = &by, .rows = kept, .row = i};
        if (!by.table_reads.empty()) entry.known = stop_of_match(by, in, i);
      }
    } else if (fitting_.contains(root)) {
      dropped.set(i, true);
    }
  }
  stopped({.stream = stream_of(*stage), .by = text_.label(by), .at = by.at, .depth = depth}, in, dropped, by.conjuncts);
}

void Inspection::stage_left(std::string_view stream, const data::Rows& rows) {
  if (!streams_.contains(stream)) return;
  if (!pattern_ || stream != rule_.name) setting_.add_derived(rows, fitting_);
  data::Bitmap concerned(rows.size(), false);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::uint64_t root = rows.root(i);
    concerned.set(i, fitting_.contains(root));
    if (stream != rule_.name) continue;
    const auto match = match_of_root_.find(root);
    if (match == match_of_root_.end()) came_out_in_epoch_.insert(root);
    else seen_.matches[match->second].came_out = true;
    if (concerned[i]) ++seen_.came_out;
  }
  if (stream != rule_.name) check_filters(stream, rows, concerned);
}

void Inspection::ended(const engine::Statistics& statistics, std::uint64_t of_completion_max) {
  const auto rule = std::ranges::find(statistics.streams, rule_.name, &engine::StreamStatistics::name);
  const bool has_more = rule != statistics.streams.end() && rule->counters[static_cast<std::size_t>(catalog::Counter::matches_not_produced)] > 0;
  if (has_more && of_completion_max < engine::EngineOptions().matches_max) subsets_looked_at_ = of_completion_max;
  if (rule != statistics.streams.end() && pattern_ && catalog::is_correlation(*pattern_) &&
      rule->counters[static_cast<std::size_t>(catalog::Counter::left_open)] > 0)
    seen_.notes.emplace_back(
        "the examined input ended within a timespan, and an upper bound is tested only at its end");
}

void Inspection::match(const catalog::MatchRecord& record) {
  if (record.stream != rule_.name || record.timed_out) return;
  if (std::ranges::none_of(record.events, [&](const auto& event) { return fitting_.contains(event.position); })) return;
  const auto stopped = stopped_in_epoch_.find(record.root);
  if (stopped != stopped_in_epoch_.end() && seen_.matches.size() >= matches_max / 2) {
    ++matches_counted_;
    return;
  }
  FoundMatch found{.id = record.id, .time = record.time, .events = events_of(record), .came_out = came_out_in_epoch_.contains(record.root)};
  for (const catalog::MatchRecord::Event& event : record.events) found.positions.push_back(event.position);
  if (stopped != stopped_in_epoch_.end()) {
    const StoppedMatch& match = stopped->second;
    found.stop = match.known ? *match.known : stop_of_match(*match.by, *match.rows, match.row);
  }
  match_of_root_[record.root] = seen_.matches.size();
  seen_.matches.push_back(std::move(found));
}

// ---- Runs ----

void Inspection::begin(const data::Rows& rows, catalog::EvaluationContext& evaluation) {
  rows_ = &rows;
  fits_ = setting_.fitting(rows, evaluation);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    fits_.set(i, setting_.in_window(rows.time(i)) && (fits_[i] || fitting_.contains(rows.root(i))));
  }
  if (choice_ != nullptr) choice_->begin(rows, fits_, evaluation);
}

bool Inspection::at(std::size_t i) {
  comparisons_ += followed_.size() - attended_.size();
  at_ = i;
  has_event_ = true;
  event_ = nullptr;
  deadline_.reset();
  return fits_[i];
}

void Inspection::at_time(EventTime deadline) {
  has_event_ = false;
  event_ = nullptr;
  deadline_ = deadline;
}

void Inspection::at_end() {
  has_event_ = false;
  event_ = nullptr;
  deadline_.reset();
}

const EventPtr& Inspection::current() {
  if (!event_ && has_event_) event_ = event_of(*rows_, at_, fits_[at_]);
  return event_;
}

void Inspection::opened(RunId run) {
  if (choice_ != nullptr) choice_->opened(run);
  // A run that begins too early cannot reach the window; without a bound every one can.
  const EventTime time = rows_->time(at_);
  if (setting_.around() && pattern_->within && !pattern_->computed_limit &&
      time.ns + static_cast<std::int64_t>(*pattern_->within) < setting_.around()->ns - setting_.span())
    return;
  if (setting_.is_over(time, 0)) return;
  if (open_.size() >= runs_open_max) {
    if (fits_[at_]) ++left_out_;
    return;
  }
  open_[run].id = run;
}

void Inspection::took(RunId run, std::uint32_t step) {
  const auto found = open_.find(run);
  if (found == open_.end()) return;
  Run& own = found->second;
  own.events.push_back({.event = current(), .step = step});
  if (own.events.size() > Run::events_kept_max) {
    own.events.erase(own.events.begin() + Run::events_kept_max / 2);
    ++own.left_out;
  }
  const std::uint64_t count = ++own.taken[step], required = pattern_->steps[step].min;
  if (count <= required) ++own.steps_matched;
  if (count == required)
    std::ranges::stable_sort(own.refusals, {}, [&](const Refusal& each) { return rank(&own, each); });
  own.step = std::max(own.step, step);
  if (current()->fits) followed_.insert(run);
  if (followed_.contains(run)) attend(run);
}

void Inspection::attend(RunId run) {
  if (attended_.contains(run)) return;
  const auto nearness = [&](RunId of) { return open_.at(of).nearness(); };
  if (attended_.size() < attended_max) {
    attended_.insert(run);
    least_attended_ = std::min(least_attended_, nearness(run));
    return;
  }
  // They only come nearer, so that most runs need no search.
  if (nearness(run) <= least_attended_) return;
  const auto least = std::ranges::min_element(attended_, {}, nearness);
  least_attended_ = nearness(*least);
  if (nearness(run) <= least_attended_) return;
  attended_.erase(least);
  attended_.insert(run);
}

void Inspection::matched(RunId run) {
  if (const auto found = open_.find(run); found != open_.end()) found->second.matched = true;
}

void Inspection::ended(RunId run, End why) {
  if (choice_ != nullptr) choice_->ended(run);
  attended_.erase(run);
  const auto found = open_.find(run);
  if (found == open_.end()) return;
  Run own = std::move(found->second);
  open_.erase(found);
  if (followed_.erase(run) > 0) close(std::move(own), why);
}

void Inspection::close(Run run, End why) {
  run.end = why;
  run.ended_by = current();
  run.deadline = deadline_;
  describe(run);
  for (const Refusal& each : run.refusals) {
    const Gap gap = gap_of(each.reasons);
    if (is_satisfied(&run, each.step) || gap.unmeasured > 0 || gap >= run.gap) continue;
    run.gap = gap;
    run.nearest = each;
  }
  finished_.push_back(std::move(run));
  if (finished_.size() >= 2 * runs_kept_max) forget_runs();
}

void Inspection::forget_runs() {
  if (finished_.size() <= runs_kept_max) return;
  std::ranges::stable_sort(finished_, std::greater{}, &Run::nearness);
  for (std::size_t i = runs_kept_max; i < finished_.size(); ++i) ++seen_.forgotten[finished_[i].matched ? End::completed : finished_[i].end];
  finished_.resize(runs_kept_max);
}

/// How far the run came, and for what it waited.
void Inspection::describe(Run& run) const {
  const std::map<std::uint32_t, std::uint64_t>& taken = run.taken;
  for (const auto& [number, count] : taken) {
    const catalog::PatternStep& step = pattern_->steps[number];
    if (!run.reached.empty()) run.reached += ", ";
    run.reached += step.repeats() ? fmt::format("{} {}", count, step.type) : step.type;
    if (!step.alias.empty()) run.reached += " as " + step.alias;
  }
  const auto wait = [&](const catalog::PatternPart& part, const auto& self) -> void {
    bool is_filled = true;
    for (std::size_t place = part.steps.size(); place-- > 0;) {
      const auto found = taken.find(part.steps[place]);
      if (found == taken.end()) continue;
      const catalog::PatternStep& step = pattern_->steps[part.steps[place]];
      if (found->second < step.min) {
        run.waited_for.push_back(fmt::format("{} more {}", step.min - found->second, step.type));
        return;
      }
      for (std::size_t next = place + 1; next < part.steps.size(); ++next) {
        run.waited_for.push_back(step_with_condition(pattern_->steps[part.steps[next]]));
        if (pattern_->steps[part.steps[next]].min > 0) break;
      }
      is_filled = false;
      break;
    }
    if (is_filled && !part.steps.empty()) run.waited_for.push_back(step_with_condition(pattern_->steps[part.steps.front()]));
    for (const catalog::PatternPart& each : part.parts) self(each, self);
  };
  if (run.id.alternative < pattern_->alternatives.size()) wait(pattern_->alternatives[run.id.alternative], wait);
}

/// Whether a step of the run needs no further events, so that its rejections did not prevent a match.
bool Inspection::is_satisfied(const Run* run, std::uint32_t step) const {
  if (run == nullptr) return false;
  const auto taken = run->taken.find(step);
  return (taken == run->taken.end() ? 0 : taken->second) >= pattern_->steps[step].min;
}

/// Less is nearer.
std::tuple<bool, bool, Gap> Inspection::rank(const Run* run, const Refusal& refusal) const {
  return {is_satisfied(run, refusal.step), !refusal.event->fits, gap_of(refusal.reasons)};
}

/// Keeps the current event if it is among the `kept_max` nearest. `run` is null for an event that opened none.
void Inspection::add_refusal(Run* run, std::uint32_t step, const std::vector<catalog::Obstacle>& obstacles,
                             std::size_t kept_max) {
  std::vector<Refusal>& to = run == nullptr ? not_opened_ : run->refusals;
  const std::tuple own(is_satisfied(run, step), !fits_[at_], gap_of(obstacles, *pattern_, step));
  const auto place = std::ranges::upper_bound(to, own, {}, [&](const Refusal& each) { return rank(run, each); });
  if (static_cast<std::size_t>(place - to.begin()) >= kept_max) return;
  Refusal refusal{.event = current(), .step = step};
  for (const catalog::Obstacle& each : obstacles) refusal.reasons.push_back(reason_of(each, *pattern_, step));
  to.insert(place, std::move(refusal));
  if (to.size() > kept_max) to.pop_back();
}

void Inspection::refused(RunId run, std::uint32_t step, std::vector<catalog::Obstacle> obstacles) {
  const auto found = open_.find(run);
  if (found == open_.end()) return;
  // Events of another partition say something only where they are what the question is about.
  if (obstacles.front().kind == catalog::Obstacle::Kind::partition && (!setting_.has_condition() || !fits_[at_])) return;
  ++found->second.refused;
  add_refusal(&found->second, step, obstacles, attended_.contains(run) ? refusals_kept_max : 1);
}

void Inspection::not_opened(std::uint32_t /*alternative*/, std::uint32_t step, std::vector<catalog::Obstacle> obstacles) {
  // Runs do not keep each other from beginning where they are chosen: it was passed over.
  if (choice_ != nullptr && obstacles.front().kind == catalog::Obstacle::Kind::occupied) return;
  ++seen_.not_opened_count;
  add_refusal(nullptr, step, obstacles, refusals_kept_max);
}

void Inspection::conclude(Answer& answer) {
  answer.notes.insert(answer.notes.end(), seen_.notes.begin(), seen_.notes.end());
  at_end();
  for (const RunId id : followed_) close(std::move(open_.at(id)), End::finished);
  open_.clear();
  followed_.clear();
  attended_.clear();
  answer.fitting = seen_.fitting;
  answer.types_seen = seen_.types_seen;
  for (const auto& [type, count] : seen_.fitting) {
    if (std::ranges::find(rule_.raw_types, type) == rule_.raw_types.end()) answer.not_read.push_back(type);
  }
  answer.stops = seen_.stops;
  answer.came_out = seen_.came_out;
  answer.went_into = seen_.went_into;
  answer.consumed_depth = seen_.consumed_depth;
  answer.matches = seen_.matches;
  answer.matches_seen = seen_.matches.size() + matches_counted_;
  answer.has_too_many_matches = seen_.has_too_many_matches;
  answer.not_opened = not_opened_;
  answer.not_opened_count = seen_.not_opened_count;
  forget_runs();
  answer.runs_seen = finished_.size() + left_out_;
  answer.forgotten = seen_.forgotten;
  for (const auto& [end, count] : answer.forgotten) answer.runs_seen += count;
  if (choice_ != nullptr && choice_->passed_over() > 0) {
    answer.runs_seen += choice_->passed_over();
    answer.others["began while many others were open, and were not looked at"] += choice_->passed_over();
  }
  answer.runs = std::move(finished_);
  if (subsets_looked_at_ > 0) {
    answer.notes.push_back(fmt::format(
        "only the first {} subsets of a partial match were examined; others may have been emitted. Hint: narrow "
        "the search with --around",
        subsets_looked_at_));
  }
  if (matches_counted_ > 0) {
    answer.notes.push_back(
        fmt::format("{} stopped {} only counted, so a nearer miss may exist. Hint: narrow the search with "
                    "--where or --around",
                    matches_counted_, matches_counted_ == 1 ? "match was" : "matches were"));
  }
  if (!compares_all()) {
    answer.notes.push_back(fmt::format(
        "after {} comparisons, rejected events were examined for only {} partial matches at a time, so a nearer miss "
        "may exist. Hint: narrow the search with --where or --around",
        comparisons_max, attended_max));
  }
  if (left_out_ > 0) {
    answer.notes.push_back(
        fmt::format("{} more partial {} not examined, because {} were already open. Hint: narrow the search with "
                    "--where or --around",
                    left_out_, left_out_ == 1 ? "match was" : "matches were", runs_open_max));
  }
}

}  // namespace varpulis::whynot
