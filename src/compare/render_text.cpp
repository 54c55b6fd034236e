#include "compare/render.h"

#include "base/digits.h"
#include "base/display_width.h"
#include "compare/wording.h"
#include "report/match_lanes.h"
#include "whynot/run_text.h"

namespace varpulis::compare {
namespace {

constexpr std::string_view margin = "    ";

void add_line(std::string& out, std::string_view indent, std::string_view text) {
  if (!text.empty()) out.append(indent).append(one_line(text)).append("\n");
}

void add_timeline(std::string& out, const Alert& alert, const catalog::MatchRecord& timeline,
                  report::TimelineStyle style) {
  if (timeline.events.size() == 1 && !alert.origin.match) {
    const catalog::MatchRecord::Event& only = timeline.events.front();
    const whynot::Event event{.position = only.position,
                              .time = only.time,
                              .type = timeline.pattern->steps[only.step].type,
                              .fields = report::told_fields(only)};
    add_line(out, margin,
             (alert.is_event() ? "" : timeline_title(alert, timeline) + ": ") + whynot::event_line(event, {}));
    return;
  }
  add_line(out, margin, timeline_title(alert, timeline));
  style.columns -= std::min(style.columns, margin.size());
  const std::string drawn = report::timeline_text(timeline, style);
  // Its first line calls it a match, and its last one is empty.
  for (std::size_t begin = drawn.find('\n') + 1; begin + 1 < drawn.size();) {
    const std::size_t end = drawn.find('\n', begin) + 1;
    out.append(margin).append(drawn, begin, end - begin);
    begin = end;
  }
}

void add_alert(std::string& out, const Comparison& comparison, std::size_t number, const report::TimelineStyle& style) {
  const Differing& alert = comparison.difference.alerts[number];
  const Explanation& explanation = comparison.explanations[number];
  out += alert_line(alert) + "\n";
  add_line(out, margin, partial_text(alert));
  if (alert.fate() == Fate::changed) add_line(out, margin, values_text(alert, comparison.ignored));
  for (const std::size_t change : explanation.changes)
    add_line(out, margin,
             (explanation.is_proved ? "caused by " : "possibly caused by ") + change_text(comparison.changes[change]));
  add_line(out, margin, hindrance_text(alert, explanation));
  if (explanation.timeline && !explanation.timeline->events.empty())
    add_timeline(out, alert.alert(), *explanation.timeline, style);
}

void add_changes(std::string& out, const Comparison& comparison) {
  if (comparison.changes.empty()) return;
  out += "Changes\n";
  const std::vector<std::string> effects = effects_of_changes(comparison);
  for (std::size_t i = 0; i < effects.size(); ++i) {
    const Change& change = comparison.changes[i];
    add_line(out, "  ", fmt::format("{}  {}", place_text(change), change_text(change)));
    add_line(out, margin, effects[i]);
  }
  out += '\n';
}

}  // namespace

std::string alert_line(const Differing& alert) {
  const Alert& shown = alert.alert();
  const std::string text = alert_text(shown);
  const char mark = std::string_view("+-~")[static_cast<std::size_t>(alert.fate())];
  return one_line(
      fmt::format("{} {}  {}{}{}", mark, format_time(shown.time), shown.type, text.empty() ? "" : "  ", text));
}

std::string render_text(const Comparison& comparison, std::size_t listed_max, const report::TimelineStyle& style) {
  constexpr std::array<std::string_view, fates.size()> titles = {"Gained", "Lost", "Changed"};
  std::string out;
  add_changes(out, comparison);
  for (const Fate fate : fates) {
    const std::uint64_t count = comparison.difference.count(fate);
    if (count == 0 || listed_max == 0) continue;
    out.append(titles[static_cast<std::size_t>(fate)]).append("\n");
    for (std::size_t i = 0, listed = 0; i < comparison.explanations.size() && listed < listed_max; ++i) {
      if (comparison.difference.alerts[i].fate() != fate) continue;
      add_alert(out, comparison, i, style);
      ++listed;
    }
    if (count > listed_max)
      out += fmt::format("... {} more; increase --limit to list them\n", grouped(count - listed_max));
    out += '\n';
  }
  return out + summary_text(comparison) + "\n";
}

}  // namespace varpulis::compare
