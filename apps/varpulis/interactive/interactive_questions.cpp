#include "apps/varpulis/interactive/interactive_questions.h"

#include "report/match_timeline.h"
#include "whynot/investigate.h"
#include "whynot/render_text.h"
#include "whynot/replay.h"

namespace varpulis::app {
namespace {

whynot::Case case_of(const ProgramText& program, const EventHistory& history, const Session& session) {
  return {
      .name = program.name,
      .text = program.text,
      .read_file = [&](const std::string& path) { return program.read_import(path); },
      .open_events = [&](const plan::Plan&) -> Result<std::unique_ptr<codec::EventReader>> { return history.open(); },
      .catalog = session.catalog,
      .outside = outside_of(session)};
}

class TimelineSpectator final : public whynot::Spectator {
 public:
  explicit TimelineSpectator(const report::TimelineStyle& style) : style_(style) {}
  bool before(const data::Epoch&) override { return true; }
  void match(const catalog::MatchRecord& record) override { text_ += report::timeline_text(record, style_); }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  report::TimelineStyle style_;
  std::string text_;
};

}  // namespace

Result<std::string> why_text(const std::string& stream, const ProgramText& program, const EventHistory& history,
                             const Session& session) {
  const whynot::Question question{.rule = stream, .where = {}, .around = {}, .span = {}};
  VARPULIS_TRY(const whynot::Answer answer, whynot::investigate(case_of(program, history, session), question));
  return whynot::render_text(answer);
}

Result<std::string> timelines_text(const ProgramText& program, const EventHistory& history, const Session& session) {
  const engine::Compilation compilation = compile(program, sema::Purpose::simulate, session, true);
  if (compilation.plan == nullptr) {
    return Error(ErrorCode::invalid_argument, "a file that the program needs has changed: `:load` it again");
  }
  TimelineSpectator timelines({.columns = session.out.columns(), .has_colour = session.out.is_colored()});
  VARPULIS_CHECK(whynot::replay(case_of(program, history, session), compilation.plan, timelines));
  return timelines.text().empty() ? fmt::format("no match in {}", counted(history.events(), "event"))
                                  : timelines.text();
}

}  // namespace varpulis::app
