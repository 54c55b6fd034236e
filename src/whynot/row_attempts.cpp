#include "whynot/row_attempts.h"

#include <limits>

#include "base/digits.h"
#include "whynot/distance.h"
#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

catalog::PatternObserver::End end_of_attempt(catalog::RowAttempt::End end) {
  using Observed = catalog::PatternObserver::End;
  switch (end) {
    case catalog::RowAttempt::End::matched: return Observed::completed;
    case catalog::RowAttempt::End::rejected: return Observed::broken;
    case catalog::RowAttempt::End::within: return Observed::expired;
    case catalog::RowAttempt::End::input_ended: return Observed::finished;
    case catalog::RowAttempt::End::abandoned: break;
  }
  return Observed::evicted;
}

Reason reason_without_values(std::string text, std::string found) {
  return {.text = std::move(text), .found = std::move(found), .left = {}, .right = {}, .at = {}};
}

/// Keeps the RowAttempts::kept_max least items in order; of equal ones, the earliest.
template <typename Item, typename Order, typename Rank>
void insert_ranked(std::vector<Item>& items, Item item, Order order, Rank rank) {
  const auto place = std::ranges::upper_bound(items, std::invoke(rank, item), order, rank);
  items.insert(place, std::move(item));
  if (items.size() > RowAttempts::kept_max) items.pop_back();
}

}  // namespace

RowAttempts::RowAttempts(const QueryText& text, const catalog::BoundOperator& op, RowLineage& lineage, bool explains)
    : text_(text), syntax_(text.syntax_of(op)), lineage_(lineage), explains_(explains) {}

void RowAttempts::attempted(const Attempt& attempt, Details& details) {
  const bool has_matched = attempt.end == Attempt::End::matched;
  if (!has_matched && !attempt.outputs.empty()) lineage_.add_unmatched(attempt.outputs.front());
  if (std::ranges::none_of(attempt.rows, [&](const Attempt::Row& row) { return lineage_.fits(row.root); })) return;
  if (has_matched) add_match(attempt);
  else if (attempt.length == 0) add_not_opened(attempt, details);
  else add_run(attempt, details);
}

void RowAttempts::not_examined(std::uint64_t root) {
  if (lineage_.fits(root)) ++not_examined_;
}

void RowAttempts::add_match(const Attempt& attempt) {
  FoundMatch match{.id = std::to_string(++matches_), .time = attempt.rows.back().time};
  for (const Attempt::Row& row : attempt.rows) match.positions.push_back(lineage_.position(row.root));
  for (const Attempt::Row& row : std::span(attempt.rows).subspan(1, attempt.skipped)) {
    if (lineage_.fits(row.root)) ++skipped_;
  }
  const auto duration = static_cast<std::uint64_t>(match.time.ns - attempt.rows.front().time.ns);
  lineage_.add_match(*this, std::move(match), duration, attempt.outputs);
}

EventPtr RowAttempts::event(const Attempt& attempt, const Details& details, std::size_t row) const {
  const data::Rows rows = details.event(row);
  const std::uint64_t root = attempt.rows[row].root;
  Event result{.position = lineage_.position(root),
               .time = attempt.rows[row].time,
               .type = std::string(rows.type_of(0)),
               .fields = data::row_as_map(*rows.batch, rows.row(0)),
               .fits = lineage_.fits(root)};
  text_.reword(result);
  return std::make_shared<const Event>(std::move(result));
}

Refusal RowAttempts::refusal(EventPtr event, const Details::Rejection& rejection) const {
  Refusal result{.event = std::move(event), .step = rejection.variable, .reasons = {}};
  for (const Details::Failure& each : rejection.failures)
    text_.reword(result.reasons.emplace_back(reason_of(*each.conjunct, each.left, each.right, each.why)));
  return result;
}

void RowAttempts::add_not_opened(const Attempt& attempt, Details& details) {
  if (++not_opened_count_ > ties_max) return;
  const EventPtr first = event(attempt, details, 0);
  const auto rank = [](const Refusal& each) { return gap_of(each.reasons); };
  for (const Details::Rejection& each : details.rejections())
    insert_ranked(not_opened_, refusal(first, each), std::less(), rank);
  if (attempt.expected != 0) return;
  const Reason anchor = attempt.expects_end ? reason_without_values("$", "the partition has not ended")
                                            : reason_without_values("^", "it is not the first row of its partition");
  if (!syntax_.variables.empty()) insert_ranked(not_opened_, {.event = first, .reasons = {anchor}}, std::less(), rank);
}

void RowAttempts::add_run(const Attempt& attempt, Details& details) {
  ++runs_seen_;
  ++ends_[end_of_attempt(attempt.end)];
  if (runs_.size() == kept_max) {
    const std::int64_t least = runs_.back().steps_matched;
    if (attempt.steps < least || (attempt.steps == least && ++ties_ > ties_max)) return;
  }
  Run run{.id = {.serial = runs_seen_}, .end = end_of_attempt(attempt.end), .steps_matched = attempt.steps};
  for (std::size_t row = 0; row < attempt.length; ++row) {
    const std::uint32_t variable = attempt.rows[row].variable;
    ++run.taken[variable];
    if (row >= Run::events_kept_max / 2 && row + Run::events_kept_max / 2 < attempt.length) ++run.left_out;
    else run.events.push_back({.event = event(attempt, details, row), .step = variable});
  }
  if (attempt.rows.size() > attempt.length) run.ended_by = event(attempt, details, attempt.length);
  if (attempt.end == Attempt::End::within) run.deadline = attempt.deadline;
  add_refusals(run, attempt, details);
  describe(run, attempt);
  insert_ranked(runs_, std::move(run), std::greater(), &Run::nearness);
}

/// Those of the row that ended the attempt come first, then the nearest.
void RowAttempts::add_refusals(Run& run, const Attempt& attempt, Details& details) const {
  const auto consider = [&](const Refusal& each) {
    if (const Gap gap = gap_of(each.reasons); gap <= run.gap) {
      run.gap = gap;
      run.nearest = each;
    }
  };
  const auto rank = [&](const Refusal& each) { return std::pair(each.event != run.ended_by, gap_of(each.reasons)); };
  for (const Details::Rejection& each : details.rejections()) {
    Refusal own = refusal(each.row == attempt.length ? run.ended_by : event(attempt, details, each.row), each);
    if (each.is_needed) consider(own);
    insert_ranked(run.refusals, std::move(own), std::less(), rank);
    ++run.refused;
  }
  // A failure without a distance, as with NULL, ranks after those that have one.
  if (run.gap.unmeasured > 0) run.gap.distance = std::numeric_limits<double>::max();
  if (attempt.end != Attempt::End::within || !run.ended_by || !syntax_.within || run.nearest) return;
  const auto elapsed = static_cast<std::uint64_t>(run.ended_by->time.ns - attempt.rows.front().time.ns);
  const auto limit = static_cast<std::uint64_t>(syntax_.within->amount);
  Reason late = reason_without_values(
      "WITHIN " + text_.quote(syntax_.within->at),
      fmt::format("{} after the first row, {} too late", duration_text(elapsed), duration_text(elapsed - limit)));
  late.distance = static_cast<double>(elapsed - limit) / static_cast<double>(std::max<std::uint64_t>(limit, 1));
  consider({.event = run.ended_by, .step = 0, .reasons = {std::move(late)}});
}

void RowAttempts::describe(Run& run, const Attempt& attempt) const {
  for (const auto& [variable, count] : run.taken) {
    run.reached += fmt::format("{}{} as {}", run.reached.empty() ? "" : ", ", counted(count, "row"),
                               syntax_.variables[variable].text);
  }
  for (std::size_t variable = 0; variable < syntax_.variables.size(); ++variable) {
    if ((attempt.expected & rowpattern::only(variable)) != 0) run.waited_for.push_back(step_text(variable));
  }
  if (attempt.expects_end) run.waited_for.emplace_back("`$`, the end of the partition");
  if (attempt.end == Attempt::End::input_ended) run.ending = "the input ended";
  if (attempt.end == Attempt::End::abandoned) run.ending = "the search was abandoned at its step limit";
  if (attempt.end == Attempt::End::rejected)
    run.ending = fmt::format("the next row of the partition, at {} (event {}), does not continue it",
                             format_time(run.ended_by->time), run.ended_by->position);
  if (attempt.end == Attempt::End::within && syntax_.within) {
    run.ending = fmt::format("WITHIN {} expired at {}", text_.quote(syntax_.within->at), format_time(attempt.deadline));
  }
}

std::string RowAttempts::step_text(std::size_t variable) const {
  const sql::Identifier& name = syntax_.variables[variable];
  for (const sql::NamedExpression& each : syntax_.definitions) {
    if (each.name.canonical() == name.canonical())
      return fmt::format("{} AS {}", name.text, text_.quote(each.value.at));
  }
  return fmt::format("{} (any row)", name.text);
}

std::string RowAttempts::skip_text() const {
  if (syntax_.skip == rowpattern::Skip::past_last_row) return "AFTER MATCH SKIP PAST LAST ROW";
  return fmt::format("AFTER MATCH SKIP TO {} {}", syntax_.skip == rowpattern::Skip::to_first ? "FIRST" : "LAST",
                     syntax_.skip_target.text);
}

std::optional<Miss> RowAttempts::nearest_miss() const {
  if (runs_.empty()) {
    if (not_opened_.empty()) return std::nullopt;
    const Refusal& first = not_opened_.front();
    return Miss{.summary = fmt::format("no row starts the pattern as {}", syntax_.variables[first.step].text),
                .event = first.event,
                .reasons = first.reasons};
  }
  const Run& run = runs_.front();
  Miss miss{.steps = run.steps_matched, .gap = run.gap, .event = run.ended_by ? run.ended_by : run.events.back().event};
  if (run.nearest) {
    miss.event = run.nearest->event;
    miss.reasons = run.nearest->reasons;
  }
  if (run.nearest && run.nearest->reasons.front().at) {
    miss.summary = fmt::format("after {}, the definition of {} rejected a row", run.reached,
                               syntax_.variables[run.nearest->step].text);
  } else {
    miss.summary = fmt::format("after {}, {}", run.reached, run.ending);
    if (!run.waited_for.empty()) miss.summary += fmt::format("; expected {}", fmt::join(run.waited_for, " or "));
  }
  return miss;
}

void RowAttempts::conclude(Answer& answer) const {
  answer.is_pattern = true;
  answer.pattern = "PATTERN " + text_.quote(syntax_.pattern_at);
  if (syntax_.within) answer.pattern += " WITHIN " + text_.quote(syntax_.within->at);
  if (!syntax_.definitions.empty()) {
    answer.pattern +=
        " DEFINE " + text_.quote(cover(syntax_.definitions.front().name.at, syntax_.definitions.back().value.at));
  }
  for (std::size_t variable = 0; variable < syntax_.variables.size(); ++variable) {
    answer.steps.push_back(step_text(variable));
    answer.variables.push_back(syntax_.variables[variable].text);
  }
  answer.runs = runs_;
  answer.runs_seen = runs_seen_;
  answer.forgotten = ends_;
  for (const Run& run : runs_) --answer.forgotten[run.end];
  std::erase_if(answer.forgotten, [](const auto& each) { return each.second == 0; });
  answer.not_opened = not_opened_;
  answer.not_opened_count = not_opened_count_;
  answer.matches_seen = matches_;
  if (skipped_ > 0) {
    answer.notes.push_back(
        fmt::format("`{}` consumed {} of the selected rows: no attempt starts inside a match", skip_text(), skipped_));
  }
  if (not_examined_ > 0 || ties_ > ties_max || (runs_.empty() && not_opened_count_ > ties_max)) {
    answer.notes.emplace_back(
        "there were too many attempts to examine all of them, so a nearer miss may exist. Hint: use a smaller input, "
        "or narrow the search with --where or --around");
  }
}

}  // namespace varpulis::whynot
