#include "whynot/render_text.h"

#include <algorithm>

#include "base/digits.h"
#include "base/display_width.h"
#include "whynot/run_text.h"
#include "whynot/wording.h"

namespace varpulis::whynot {
namespace {

constexpr std::size_t events_shown_max = 8;    // of one run: first and last ones
constexpr std::size_t refusals_shown_max = 3;
constexpr std::size_t changes_shown_max = 5;

class Text {
 public:
  explicit Text(const Answer& answer) : answer_(answer) {}

  std::string render() {
    head();
    if (answer_.nearest_miss) nearest_miss(*answer_.nearest_miss);
    fitting();
    if (!answer_.fitting.empty()) {
      matches();
      if (answer_.is_pattern) runs();
      if (!answer_.has_come_out()) changes();
    }
    for (const std::string& note : answer_.notes) line("\nnote: {}", note);
    return std::move(out_);
  }

 private:
  /// A line, behind an empty one if the format begins so. Whatever events put into it stays in it.
  template <typename... Arguments>
  void line(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    const std::string text = fmt::format(format, std::forward<Arguments>(arguments)...);
    const bool is_apart = text.starts_with('\n');
    if (is_apart) out_ += '\n';
    out_ += one_line(std::string_view(text).substr(is_apart ? 1 : 0));
    out_ += '\n';
  }

  void head() {
    const bool matched = answer_.has_come_out() || !answer_.matches.empty();
    const std::string_view verb = answer_.is_pattern ? (matched ? "did match" : "did not match")
                                  : matched          ? "emitted events"
                                                     : "emitted no events";
    std::string told = fmt::format("{} {}", answer_.rule, verb);
    if (!answer_.where.empty()) told += fmt::format(" where {}", answer_.where);
    if (answer_.around) told += fmt::format(", {} around {}", duration_text(static_cast<std::uint64_t>(*answer_.span)), format_time(*answer_.around));
    if (matched && !answer_.has_come_out()) told += ", but nothing was emitted";
    line("{}", told);
    if (answer_.is_pattern) line("  {}", answer_.pattern);
  }

  void nearest_miss(const Miss& miss) {
    line("\nNearest miss: {}", miss.summary);
    if (miss.event) line("  {}", event_line(*miss.event, {}));
    for (const Reason& reason : miss.reasons) line("  {}", reason_text(reason));
  }

  void fitting() {
    std::uint64_t all = 0;
    for (const auto& [type, count] : answer_.fitting) all += count;
    out_ += '\n';
    if (all == 0) {
      line("No input event matches the query.");
      unknown_names();
      return;
    }
    std::string types;
    for (const auto& [type, count] : answer_.fitting) types += fmt::format("{}{} {}", types.empty() ? "" : ", ", count, type);
    line("{} match{} the query: {}", counted(all, "event"), all == 1 ? "es" : "", types);
    unknown_names();
    if (!answer_.not_read.empty()) line("  {} does not read {}", answer_.rule, fmt::format("{}", fmt::join(answer_.not_read, ", ")));
    for (const Stop& stop : answer_.stops) {
      line("  {} stopped at `{}` of {}", counted(stop.events, "event"), stop.by, stop.stream);
      if (!stop.example) continue;
      line("    such as {}", event_line(*stop.example, {}));
      for (const Reason& reason : stop.reasons) line("    {}", reason_text(reason));
    }
    for (const auto& [by, count] : answer_.went_into) line("  {} consumed by {}", counted(count, "event"), by);
    if (!answer_.is_pattern && answer_.came_out > 0) line("  {} emitted by {}", answer_.came_out, answer_.rule);
  }

  void unknown_names() {
    for (const std::string& each : answer_.unknown_names) line("  {}", each);
  }

  void matches() {
    for (const FoundMatch& match : answer_.matches) {
      line("\nMatch {} at {}: {}", match.id, format_time(match.time), positions_text(match.positions));
      if (match.came_out) line("  emitted by {}", answer_.rule);
      else if (match.stop) {
        line("  stopped by `{}`", match.stop->by);
        for (const Reason& reason : match.stop->reasons) line("    {}", reason_text(reason));
      } else {
        line("  consumed by a later operator and not tracked further");
      }
    }
    if (answer_.matches_seen <= answer_.matches.size()) return;
    const std::uint64_t more = answer_.matches_seen - answer_.matches.size();
    line("\n{} more match{}", more, more == 1 ? "" : "es");
  }

  // ---- Runs ----

  [[nodiscard]] std::string alias(std::uint32_t step) const {
    if (!answer_.variables.empty()) return answer_.variables[step];
    // Steps are told as "Type as alias where ...".
    const std::string& text = answer_.steps[step];
    const std::string before = text.substr(0, text.find(" where "));
    const std::size_t as = before.find(" as ");
    return as == std::string::npos ? std::string() : before.substr(as + 4);
  }

  void runs() {
    if (answer_.runs.empty() && answer_.matches.empty()) {
      line("\nNo event that matches the query started a partial match.");
      for (std::size_t i = 0; i < answer_.not_opened.size() && i < refusals_shown_max; ++i) refusal(answer_.not_opened[i]);
      if (answer_.not_opened_count > refusals_shown_max) line("  and {} more", answer_.not_opened_count - refusals_shown_max);
    }
    std::size_t number = 0;
    for (const Run& run : answer_.runs) {
      line("\nPartial match {}: {}", ++number, run.reached);
      events(run);
      line("  {}", ending_text(run));
      for (const std::string& each : run.waited_for) line("  expected {}", each);
      std::size_t shown = 0;
      for (const Refusal& each : run.refusals) {
        if (shown == refusals_shown_max) break;
        ++shown;
        refusal(each);
      }
      if (run.refused > shown) line("  and {} more rejected", run.refused - shown);
    }
    std::uint64_t others = 0;
    for (const auto& [what, count] : answer_.others) others += count;
    if (others == 0) return;
    line("\n{}:", others == 1 ? "1 more partial match" : fmt::format("{} more partial matches", others));
    for (const auto& [what, count] : answer_.others) line("  {} {}", count, outcome_label(what));
  }

  void events(const Run& run) {
    const std::size_t count = run.events.size();
    for (std::size_t i = 0; i < count; ++i) {
      if (count > events_shown_max && i == events_shown_max / 2) {
        line("  ... {} more", count - events_shown_max + run.left_out);
        i = count - events_shown_max / 2;
      }
      line("  {}", event_line(*run.events[i].event, alias(run.events[i].step)));
    }
  }

  void refusal(const Refusal& each) {
    line("  rejected: {}", event_line(*each.event, answer_.variables.empty() ? "" : alias(each.step)));
    for (const Reason& reason : each.reasons) line("    {}", reason_text(reason));
  }

  // ---- Changes ----

  void changes() {
    if (answer_.changes.empty()) {
      if (answer_.changes_tried > 0)
        line("\nNo single change to the rule would have produced a match ({} tried).", answer_.changes_tried);
      missing();
      return;
    }
    line("\nThe rule would have matched");
    for (std::size_t i = 0; i < answer_.changes.size() && i < changes_shown_max; ++i) {
      const Change& change = answer_.changes[i];
      line("  {}. {}", i + 1, change.text);
      if (change.positions.empty()) line("     at {}", format_time(change.time));
      else line("     at {}, with {}", format_time(change.time), positions_text(change.positions));
    }
    if (answer_.changes.size() > changes_shown_max)
      line("  and with {} (--json lists all)", counted(answer_.changes.size() - changes_shown_max, "more change"));
  }

  /// What the nearest run lacked.
  void missing() {
    if (answer_.runs.empty() || answer_.runs.front().waited_for.empty()) return;
    const Run& run = answer_.runs.front();
    const std::string until = run.deadline ? fmt::format(", until {}", format_time(*run.deadline)) : std::string();
    line("Partial match 1 lacked {}{}.", run.waited_for.front(), until);
  }

  const Answer& answer_;
  std::string out_;
};

}  // namespace

std::string render_text(const Answer& answer) { return Text(answer).render(); }

}  // namespace varpulis::whynot
