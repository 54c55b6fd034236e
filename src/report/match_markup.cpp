#include "report/match_markup.h"

#include <algorithm>

#include "catalog/unknown_position.h"
#include "report/markup.h"
#include "report/match_lanes.h"
#include "report/time_markup.h"

namespace varpulis::report {
namespace {

constexpr std::size_t listed_max = 30;  // events in a table
constexpr std::size_t lane_colors = 8;
// In hundredths of a narrow axis: events that are nearer are one mark, with their number. Where there are many, numbers are long.
constexpr double mark_width = 6, long_mark_width = 10;
constexpr std::size_t few_events = 15;

/// As fields_text().
std::string event_fields_markup(const catalog::MatchRecord::Event& event) {
  std::string out;
  const data::Map fields = told_fields(event);
  for (const auto& [name, value] : fields.entries()) {
    data::Map one;
    one.set(name, value);
    const std::string text = fields_text(one);
    const bool holds_no_time = value.kind() == data::Kind::text && !parse_time(value.as_text());
    out += (out.empty() ? "" : "  ") + (holds_no_time ? escaped(text) : sentence_markup(text));
  }
  return out;
}

/// The pointer shows `says`. Its times cannot be elements in an attribute, so the script takes them from a hidden copy.
std::string mark_markup(std::string_view style, double at, std::string_view says, std::string_view label) {
  return fmt::format("<b class=\"mark {}\" style=\"left:{}%\" title=\"{}\">{}<span class=\"says\" hidden=\"hidden\">{}</span></b>", style, px(at), without_elements(says), label, says);
}

class Lanes {
 public:
  explicit Lanes(const catalog::MatchRecord& match) : match_(match), drawn_(lanes_of(match)) {}

  std::string markup() {
    std::string told;
    for (const MatchLanes::Lane& lane : drawn_.lanes) told += fmt::format("{}{}: {}", told.empty() ? "" : ", ", lane.name, lane.events.size());
    std::string out = fmt::format("<div class=\"lanes\" role=\"img\" aria-label=\"{}\">\n", escaped(fmt::format("Events over {}. {}", length_text(drawn_.length()), told)));
    for (std::size_t number = 0; number < drawn_.lanes.size(); ++number) out += lane(number);
    out += fmt::format("<div class=\"lane axis\"><span class=\"step\"></span><span class=\"track\"><span>{}</span><span>{}</span><span>{}</span></span></div>\n</div>\n",
                       clock_markup(drawn_.from), drawn_.length() == 0 ? "" : length_text(drawn_.length()), drawn_.length() == 0 ? "" : clock_markup(drawn_.to));
    return out;
  }

 private:
  /// In hundredths of the axis; a single moment stands in its middle.
  [[nodiscard]] double place(EventTime time) const {
    if (drawn_.length() == 0) return 50;
    const double share = static_cast<double>(static_cast<std::uint64_t>(time.ns) - static_cast<std::uint64_t>(drawn_.from.ns)) / static_cast<double>(drawn_.length());
    return 100 * share;
  }

  [[nodiscard]] std::string lane(std::size_t number) const {
    const MatchLanes::Lane& lane = drawn_.lanes[number];
    const std::string type = lane.name == lane.type ? std::string() : fmt::format(" <small>{}</small>", escaped(shortened(lane.type, 40)));
    std::string out = fmt::format("<div class=\"lane\"><span class=\"step\">{}{}</span><span class=\"track\">", escaped(shortened(lane.name, 40)), type);
    std::vector<std::size_t> in_order = lane.events;
    std::ranges::stable_sort(in_order, {}, [&](std::size_t event) { return match_.events[event].time; });
    const double apart = in_order.size() > few_events ? long_mark_width : mark_width;
    std::vector<std::pair<double, std::vector<std::size_t>>> marks;
    for (const std::size_t event : in_order) {
      const double at = place(match_.events[event].time);
      if (marks.empty() || at - marks.back().first >= apart) marks.push_back({at, {}});
      marks.back().second.push_back(event);
    }
    if (in_order.size() > 1) {
      const double from = marks.front().first, to = place(match_.events[in_order.back()].time);
      out += fmt::format("<i class=\"span f{}\" style=\"left:{}%;width:{}%\"></i>", number % lane_colors, px(from), px(to - from));
    }
    for (const auto& [at, events] : marks) {
      const catalog::MatchRecord::Event& first = match_.events[events.front()];
      const std::string color = fmt::format("f{}", number % lane_colors);
      if (events.size() == 1) {
        out += mark_markup(color, at, fmt::format("{} {}", clock_markup(first.time), event_fields_markup(first)), "");
      } else {
        out += mark_markup("many " + color, at,
                           fmt::format("{} events starting at {}", events.size(), clock_markup(first.time)),
                           events.size() > 99 ? "99+" : fmt::format("{}", events.size()));
      }
    }
    const bool ends_here = match_.deadline && number + 1 == drawn_.lanes.size();
    if (ends_here) out += mark_markup("end", place(match_.time), clock_markup(match_.time) + ": deadline reached", "");
    return out + "</span></div>\n";
  }

  const catalog::MatchRecord& match_;
  MatchLanes drawn_;
};

}  // namespace

std::string lanes_markup(const catalog::MatchRecord& match) { return Lanes(match).markup(); }

std::string events_markup(const catalog::MatchRecord& match) {
  std::string out =
      "<table class=\"events\"><thead><tr><th>time</th><th>gap</th><th>step</th><th>event</th><th "
      "class=\"number\">position</th></tr></thead><tbody>\n";
  const std::size_t count = match.events.size();
  for (std::size_t i = 0; i < count; ++i) {
    if (count > listed_max && i == listed_max / 2) {
      out += fmt::format("<tr><td colspan=\"5\" class=\"note\">{} more events</td></tr>\n", count - listed_max);
      i = count - listed_max / 2;
    }
    const catalog::MatchRecord::Event& event = match.events[i];
    out += fmt::format("<tr><td>{}</td><td>{}</td><td>{}</td><td>{}</td><td class=\"number\">{}</td></tr>\n", clock_markup(event.time), escaped(gap_text(match, i)),
                       escaped(step_name(match, event.step)), event_fields_markup(event),
                       event.position == catalog::unknown_position ? "" : fmt::format("{}", event.position));
  }
  if (match.deadline && match.time > match.events.back().time) {
    out +=
        fmt::format("<tr><td>{}</td><td></td><td colspan=\"3\">deadline reached</td></tr>\n", clock_markup(match.time));
  }
  return out + "</tbody></table>\n";
}

}  // namespace varpulis::report
