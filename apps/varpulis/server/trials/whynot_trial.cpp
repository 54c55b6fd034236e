#include <deque>

#include "apps/varpulis/server/trials/trial_kinds.h"
#include "input/ordering.h"
#include "server/trials.h"
#include "whynot/investigate.h"
#include "whynot/render_json.h"
#include "whynot/render_text.h"

namespace varpulis::app {
namespace {

Result<whynot::Question> question_of_trial(const Trial& trial) {
  whynot::Question question{.rule = trial.given("rule"), .where = trial.given("where")};
  if (const std::string around = trial.given("around"); !around.empty()) {
    question.around = whynot::Moment::parse(around);
    if (!question.around) {
      return Error(ErrorCode::invalid_argument, fmt::format("`around` must be a time such as 2026-03-02T10:02:00Z or "
                                                            "10:02, or a duration after the first event such as 90s, "
                                                            "got `{}`",
                                                            around));
    }
  }
  if (const std::string span = trial.given("span"); !span.empty()) {
    question.span = whynot::Moment::parse(span).value_or(whynot::Moment()).after_first;
    if (!question.span)
      return Error(ErrorCode::invalid_argument, fmt::format("`span` must be a duration such as 90s, got `{}`", span));
  }
  return question;
}

}  // namespace

Result<TrialAnswer> try_whynot(const Trial& trial) {
  VARPULIS_TRY(const whynot::Question question, question_of_trial(trial));
  const engine::Compilation compilation = trial.compile_to_run();
  if (!compilation.plan) return mistakes_of(compilation);
  VARPULIS_CHECK(check_triable(*compilation.plan));
  // Every pass meets the same bad records, as far as it goes.
  std::deque<TrialBadRecords> passes;
  const whynot::Case of{
      .name = std::string(Trial::program_name),
      .text = trial.source,
      .read_file = &refuse_file,
      .open_events =
          [&](const plan::Plan& plan) { return codec::open_ordered_reader(trial.input(plan, passes.emplace_back())); },
      .catalog = trial.catalog,
      .outside = trial.outside()};
  VARPULIS_TRY(whynot::Answer answer, whynot::investigate(of, question));
  const auto furthest = std::ranges::max_element(passes, {}, &TrialBadRecords::count);
  if (furthest != passes.end() && furthest->count > 0) answer.notes.push_back(furthest->note(furthest->count));
  JsonObject text;
  text.set("matched", answer.has_come_out()).set_json("answer", whynot::render_json(answer));
  return TrialAnswer{.rest = text.set("text", whynot::render_text(answer)).text()};
}

}  // namespace varpulis::app
