#include "plan/waits.h"

#include <algorithm>
#include <map>

#include "catalog/longest_wait.h"
#include "catalog/rewrite.h"
#include "plan/key_routing.h"

namespace varpulis::plan {
namespace {

using catalog::OperatorFlags;
using catalog::OperatorSpec;
using catalog::PatternDescription;
using catalog::PatternPart;
using catalog::SortKey;
using Kind = WaitHazard::Kind;

/// A duration, and the place that contributes most to it.
struct Delay {
  std::uint64_t ns = 0;
  OperatorPlace cause = {};

  void raise(const Delay& other) {
    if (other.ns > ns) *this = other;
  }
};

/// How far the frontier at one point of a stream can trail the input.
struct Lag {
  Delay longest;
  OperatorPlace window;  // a time window that contributes to it; none without a stage
  /// Aligned tumbling windows, and the lag that remains at a time at which all of them end.
  std::vector<const OperatorSpec*> grids;
  std::uint64_t at_grid_ends = 0;

  void merge(const Lag& other) {
    if (other.window.stage != nullptr && (window.stage == nullptr || other.longest.ns > longest.ns))
      window = other.window;
    longest.raise(other.longest);
    at_grid_ends = std::max(at_grid_ends, other.at_grid_ends);
    for (const OperatorSpec* grid : other.grids) {
      if (std::ranges::count(grids, grid) == 0) grids.push_back(grid);
    }
  }
};

/// What is known about the rows at one point of a stream.
struct RowWait {
  Delay longest;
  bool is_held = false;
  bool has_prompt_rows = false;  // some have not waited for the frontier of a window
  bool is_unlimited = false;
  OperatorPlace unlimited;  // why, until a reader has been reported
  Delay disorder;           // that a `.watermark` admits, and no operator has removed

  void merge(const RowWait& other) {
    longest.raise(other.longest);
    disorder.raise(other.disorder);
    is_held = is_held || other.is_held;
    has_prompt_rows = has_prompt_rows || other.has_prompt_rows;
    is_unlimited = is_unlimited || other.is_unlimited;
    if (unlimited.stage == nullptr) unlimited = other.unlimited;
  }
};

struct Flow {
  Lag lag;
  RowWait rows;
};

/// Whether the ends of a window do not depend on its rows.
bool is_on_grid(const OperatorSpec& window) {
  const EventTime end = window.earliest_deadline({0});
  return end.ns > 1 && end != EventTime::max() && window.earliest_deadline({end.ns - 1}) == end;
}

bool tumbles_on_grid(const OperatorSpec& window, const OperatorFlags& flags) {
  if (!flags.is_time_window || !is_on_grid(window)) return false;
  const EventTime end = window.earliest_deadline({0});
  return flags.longest_wait <= static_cast<std::uint64_t>(window.earliest_deadline(end).ns - end.ns);
}

/// Whether `window` ends only where all of `grids` end. Grids are periodic, so a few ends decide.
bool is_nested(const OperatorSpec& window, std::span<const OperatorSpec* const> grids) {
  constexpr int ends_compared = 3;
  if (!is_on_grid(window)) return false;
  EventTime end = {0};
  for (int i = 0; i < ends_compared; ++i) {
    end = window.earliest_deadline(end);
    const auto ends_there = [&](const OperatorSpec* grid) { return grid->earliest_deadline({end.ns - 1}) == end; };
    if (!std::ranges::all_of(grids, ends_there)) return false;
  }
  return true;
}

const std::string& input_of(const catalog::PatternStep& step) { return step.input.empty() ? step.type : step.input; }

/// The pattern that a stream matches in due order, or null.
catalog::PatternPtr pattern_in_due_order(const Stage& stage, const OperatorSpec& spec) {
  const OperatorFlags flags = spec.flags();
  return stage.settings.event_time || flags.takes_timestamp_order || flags.orders_itself ? nullptr : spec.pattern();
}

class WaitAnalysis {
 public:
  explicit WaitAnalysis(const Plan& plan) : plan_(plan) {}

  Waits run() && {
    for (const Stage& stage : plan_.stages) {
      enter(stage);
      for (std::size_t op = 0; op < stage.operators.size(); ++op) {
        if (stage.operators[op].name != added_reorder_name) pass(stage, op);
      }
      const RowWait& rows = flow_.rows;
      std::optional<std::uint64_t>& longest = waits_.longest.emplace_back();
      if (rows.is_held) longest = rows.is_unlimited ? catalog::unbounded_wait : rows.longest.ns;
      outputs_.push_back(std::move(flow_));
    }
    return std::move(waits_);
  }

 private:
  void enter(const Stage& stage) {
    flow_ = {};
    inputs_.clear();
    for (const Input& input : stage.inputs) {
      RowWait& rows = inputs_[input.type];
      rows.has_prompt_rows = std::ranges::binary_search(stage.input_types, input.type);
      for (const std::uint32_t rank : stage.upstream) {
        const Stage& producer = plan_.stages[rank];
        if (!produces(producer, input.type)) continue;
        flow_.lag.merge(outputs_[rank].lag);
        if (input.type != producer.settings.late_to) rows.merge(outputs_[rank].rows);
      }
      flow_.rows.merge(rows);
    }
    for (const std::uint32_t rank : stage.followed) flow_.lag.merge(outputs_[rank].lag);
    const auto& event_time = stage.settings.event_time;
    if (!event_time) return;
    const auto bound = static_cast<std::uint64_t>(stage.watermark_bound);
    flow_.rows.disorder = {.ns = catalog::sum_of_waits(bound, event_time->allowed_lateness), .cause = {&stage}};
    // The watermark drops late rows, whatever the operators are.
    check_unlimited({&stage, stage.operators.empty() ? nullptr : &stage.operators.front()});
  }

  void pass(const Stage& stage, std::size_t op) {
    const OperatorPlace place{&stage, &stage.operators[op]};
    const OperatorSpec& spec = *place.op->spec;
    OperatorFlags flags = catalog::fused_flags(stage.operators, op);
    // Like an aggregate, the result has the timestamp of the window's last row.
    if (place.op->name == "window" && op + 1 < stage.operators.size() && stage.operators[op + 1].name == "collect")
      flags.waits_without_limit = false;
    const bool sorts = flags.takes_timestamp_order || flags.sorts_by == SortKey::timestamp || flags.has_time_per_key;
    // A correlation accepts rows in any order.
    if (sorts || (flags.needs_order && place.op->name != "correlate")) check_disorder(place);
    if (sorts || (flags.needs_time && flow_.rows.unlimited.stage != &stage)) check_unlimited(place);
    if (const catalog::PatternPtr pattern = pattern_in_due_order(stage, spec)) {
      for (const PatternPart& part : pattern->alternatives) {
        if (check_within(place, *pattern, part)) break;
      }
      take_last_steps(*pattern);
    }
    const bool has_deadlines = flags.holds_rows && (flags.needs_time || flags.longest_wait > 0);
    if (has_deadlines || (sorts && !flags.has_time_per_key)) wait_for_frontier(place, flags, sorts);
    if (has_deadlines) hold(place, flags);
    if (flags.waits_without_limit) {
      flow_.rows.is_held = flow_.rows.is_unlimited = true;
      flow_.rows.unlimited = place;
    }
  }

  void wait_for_frontier(const OperatorPlace& place, const OperatorFlags& flags, bool sorts) {
    Lag& lag = flow_.lag;
    RowWait& rows = flow_.rows;
    if (flags.is_time_window && !lag.grids.empty() && is_nested(*place.op->spec, lag.grids)) {
      if (lag.at_grid_ends < lag.longest.ns) lag.window = {};
      lag.longest.ns = lag.at_grid_ends;
    }
    const auto bound = static_cast<std::uint64_t>(place.stage->watermark_bound);
    if (lag.longest.ns <= bound) lag.window = {};
    if (sorts && rows.has_prompt_rows && lag.window.stage != nullptr) {
      waits_.hazards.push_back(
          {.kind = Kind::events_wait_for_window, .reader = place, .cause = lag.window, .duration = lag.longest.ns});
    }
    rows.has_prompt_rows = lag.window.stage == nullptr;
    lag.longest.raise({.ns = bound, .cause = place});
    lag.at_grid_ends = std::max(lag.at_grid_ends, bound);
    rows.longest = lag.longest;
    rows.is_held = rows.is_held || lag.longest.ns > 0;
  }

  void hold(const OperatorPlace& place, const OperatorFlags& flags) {
    flow_.rows.is_held = true;
    if (flags.longest_wait == 0) return;
    Lag& lag = flow_.lag;
    const std::uint64_t before = lag.longest.ns;
    lag.longest.ns = catalog::sum_of_waits(before, flags.longest_wait);
    if (flags.longest_wait >= before) lag.longest.cause = place;
    if (flags.is_time_window && (lag.window.stage == nullptr || flags.longest_wait >= before)) lag.window = place;
    const bool tumbles = tumbles_on_grid(*place.op->spec, flags);
    lag.at_grid_ends = tumbles ? before : lag.longest.ns;
    lag.grids.clear();
    if (tumbles) lag.grids.push_back(place.op->spec.get());
    flow_.rows.longest = lag.longest;
    flow_.rows.has_prompt_rows = false;
  }

  /// A match has the timestamp of its last row, and is due with it.
  void take_last_steps(const PatternDescription& pattern) {
    RowWait last;
    for (const PatternPart& part : pattern.alternatives) {
      if (part.kind != PatternPart::Kind::sequence || part.steps.empty()) return;
      const catalog::PatternStep& step = pattern.steps[part.steps.back()];
      if (step.min == 0) return;
      last.merge(inputs_[input_of(step)]);
    }
    if (pattern.alternatives.empty()) return;
    last.disorder = flow_.rows.disorder;
    last.unlimited = flow_.rows.unlimited;
    flow_.rows = last;
  }

  /// Rows that arrive before a delayed step cannot follow it, and later ones are beyond `.within`.
  bool check_within(const OperatorPlace& place, const PatternDescription& pattern, const PatternPart& part) {
    if (!pattern.within) return false;
    for (std::uint32_t i = 0; i < part.steps.size(); ++i) {
      const catalog::PatternStep& step = pattern.steps[part.steps[i]];
      const Delay delay = inputs_[input_of(step)].longest;
      if (delay.ns <= *pattern.within || delay.ns == catalog::unbounded_wait) continue;
      const auto is_faster = [&](const std::string& type) { return inputs_[type].longest.ns < delay.ns; };
      const auto step_is_faster = [&](std::uint32_t later) { return is_faster(input_of(pattern.steps[later])); };
      const auto negation_is_faster = [&](std::uint32_t each) { return is_faster(pattern.negations[each].type); };
      const auto gap_is_faster = [&](const PatternPart::Gap& gap) {
        return gap.after >= i && negation_is_faster(gap.negation);
      };
      if (std::ranges::none_of(std::span(part.steps).subspan(i + 1), step_is_faster) &&
          std::ranges::none_of(part.gaps, gap_is_faster) && std::ranges::none_of(pattern.cancels, negation_is_faster))
        continue;
      waits_.hazards.push_back({.kind = Kind::within_below_delay,
                                .reader = place,
                                .cause = delay.cause,
                                .duration = delay.ns,
                                .type = step.type});
      return true;
    }
    return std::ranges::any_of(part.parts, [&](const PatternPart& each) { return check_within(place, pattern, each); });
  }

  void check_disorder(const OperatorPlace& reader) {
    const Delay disorder = std::exchange(flow_.rows.disorder, {});
    if (disorder.ns == 0 || reader.stage->settings.event_time) return;
    waits_.hazards.push_back(
        {.kind = Kind::rows_out_of_order, .reader = reader, .cause = disorder.cause, .duration = disorder.ns});
  }

  void check_unlimited(const OperatorPlace& reader) {
    const OperatorPlace cause = std::exchange(flow_.rows.unlimited, {});
    if (cause.stage != nullptr)
      waits_.hazards.push_back({.kind = Kind::rows_wait_without_limit, .reader = reader, .cause = cause});
  }

  const Plan& plan_;
  Waits waits_;
  std::vector<Flow> outputs_;  // by rank
  // Of the current stage:
  Flow flow_;
  std::map<std::string, RowWait> inputs_;  // by type
};

}  // namespace

Waits find_waits(const Plan& plan) { return WaitAnalysis(plan).run(); }

}  // namespace varpulis::plan
