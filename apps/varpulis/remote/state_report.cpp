#include "apps/varpulis/remote/state_report.h"

#include "apps/options/program_changes.h"
#include "base/display_width.h"
#include "data/members.h"
#include "os/terminal.h"
#include "plan/changes_json.h"

namespace varpulis::app {
namespace {

plan::StreamChange stream_change_of(const data::Map& object) {
  using enum plan::StreamChange::Fate;
  plan::StreamChange change;
  change.stream = one_line(text_member(object, "stream"));
  for (const std::string& reason : texts_member(object, "reasons")) change.reasons.push_back(one_line(reason));
  for (const plan::StreamChange::Fate fate : {goes_on, begins_anew, is_new, is_gone}) {
    if (plan::name(fate) == text_member(object, "state")) change.fate = fate;
  }
  return change;
}

bool is_removal(const plan::StreamChange& change) { return change.fate == plan::StreamChange::Fate::is_gone; }

}  // namespace

StateReport StateReport::of(const data::Map& response, const api_client::Pipeline& pipeline) {
  StateReport report{.uncertainty = one_line(text_member(response, "uncertainty")), .is_pending = pipeline.is_paused()};
  // Earlier releases lack `state_lost`. They compare with the stored version, whose state only a running pipeline
  // is sure to have.
  const bool is_earlier_release = response.find("state_lost") == nullptr;
  if (is_earlier_release && (response.find("changes") == nullptr || !pipeline.is_running()))
    report.uncertainty = "the server runs an earlier release, which does not report it";
  const std::vector<std::string> lost = texts_member(response, "state_lost");
  for (const data::Map& each : objects_member(response, "changes")) {
    const plan::StreamChange& change = report.streams.emplace_back(stream_change_of(each));
    if (is_earlier_release ? is_removal(change) || change.fate == plan::StreamChange::Fate::begins_anew
                           : std::ranges::find(lost, text_member(each, "stream")) != lost.end())
      report.lost.push_back(change);
  }
  return report;
}

std::string StateReport::table() const {
  const std::string text = changes_text(streams, true);
  return uncertainty.empty() ? text : fmt::format("{}The effect on the state is uncertain: {}\n", text, uncertainty);
}

std::string StateReport::summary() const {
  if (!may_lose_state()) return "preserved from the previous version";
  std::vector<std::string_view> reset, removed;
  for (const plan::StreamChange& each : lost) (is_removal(each) ? removed : reset).push_back(each.stream);
  const std::string_view future = is_pending ? "will be " : "";
  std::vector<std::string> parts;
  if (!reset.empty()) parts.push_back(fmt::format("{}reset for {}", future, fmt::join(reset, ", ")));
  if (!removed.empty()) parts.push_back(fmt::format("{}discarded for {} (removed)", future, fmt::join(removed, ", ")));
  if (!uncertainty.empty()) parts.emplace_back(lost.empty() ? "unknown" : "otherwise unknown");
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string StateReport::warnings(const api_client::Pipeline& pipeline) const {
  const std::string name = one_line(pipeline.name);
  const std::string_view verb = is_pending ? "will be" : "was", when = is_pending ? " on resume" : "";
  std::string text;
  for (const plan::StreamChange& each : lost) {
    text += is_removal(each) ? fmt::format("warning: {}: the state of removed stream {} {} discarded{}\n", name,
                                           each.stream, verb, when)
                             : fmt::format("warning: {}: the state of stream {} {} reset{}: {}\n", name, each.stream,
                                           verb, when, fmt::join(each.reasons, "; "));
  }
  if (!uncertainty.empty())
    text += fmt::format("warning: {}: the effect on the state is uncertain: {}\n", name, uncertainty);
  return text;
}

bool is_attended(Session& session) { return session.error.is_terminal() && os::is_terminal(session.input); }

bool agrees_to(const StateReport& planned, const Invocation& invocation, Session& session) {
  if (!planned.may_lose_state() || invocation.has("yes") || !is_attended(session)) return true;
  session.error.write(planned.lost.empty() ? "State may be lost. Continue? [y/N] "
                                           : "The state of reset or removed streams will be lost. Continue? [y/N] ");
  session.error.flush();
  std::array<char, 64> line{};
  return session.input.read(line).value > 0 && (line[0] == 'y' || line[0] == 'Y');
}

Option yes_option() { return {.name = "yes", .letter = 'y', .summary = "Do not ask for confirmation"}; }

}  // namespace varpulis::app
