#include "apps/varpulis/interactive/interactive_questions.h"

#include "report/match_timeline.h"
#include "whynot/investigate.h"
#include "whynot/render_text.h"
#include "whynot/replay.h"

namespace varpulis::app {
namespace {

/// A session compiles its program for input that continues.
ProgramText with_live_input(ProgramText program) {
  program.input_ends = false;
  return program;
}

whynot::Case history_case(const ProgramText& program, const interactive::EventHistory& history,
                          const Session& session) {
  return case_of(
      with_live_input(program), [&](const plan::Plan&) { return history.open(); }, session, outside_of(session));
}

struct TimelineSpectator final : whynot::Spectator {
  bool before(const data::Epoch& /*epoch*/) override { return true; }
  void match(const catalog::MatchRecord& record) override { text += report::timeline_text(record, style); }

  report::TimelineStyle style;
  std::string text;
};

}  // namespace

Result<std::string> why_text(const std::string& stream, const ProgramText& program,
                             const interactive::EventHistory& history, const Session& session) {
  const whynot::Question question{.rule = stream, .where = {}, .around = {}, .span = {}};
  VARPULIS_TRY(const whynot::Answer answer, whynot::investigate(history_case(program, history, session), question));
  return whynot::render_text(answer);
}

Result<std::string> timelines_text(const ProgramText& program, const interactive::EventHistory& history,
                                   const Session& session) {
  const engine::Compilation compilation = compile(with_live_input(program), sema::Purpose::simulate, session, true);
  if (compilation.plan == nullptr) {
    return Error(ErrorCode::invalid_argument,
                 "a file that the program depends on has changed. Hint: reload the program with `:load FILE`");
  }
  TimelineSpectator timelines;
  timelines.style = {.columns = session.out.columns(), .has_colour = session.out.is_colored()};
  VARPULIS_CHECK(whynot::replay(history_case(program, history, session), compilation.plan, timelines));
  return timelines.text.empty() ? fmt::format("no match in {}", counted(history.events(), "event")) : timelines.text;
}

}  // namespace varpulis::app
